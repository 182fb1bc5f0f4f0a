module example.com/benchmark-connector

go 1.27.0
