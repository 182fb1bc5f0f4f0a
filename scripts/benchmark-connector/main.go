// A connector that sends an HTTP request with Go's standard client, for the benchmark of the connector protocol.
package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"net/http"
)

var client = http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 256}}

func main() {
	Serve(func(Call) Functions { return Functions{"get": get} })
}

func get(ctx context.Context, call Call) Answer {
	url := fmt.Sprintf("http://%s:%d/%s", call.Member.Host, call.Member.Port, call.Key)
	response, err := client.Do(must(http.NewRequestWithContext(ctx, http.MethodGet, url, nil)))
	if err != nil {
		return Answer{"error": err.Error()}
	}
	defer response.Body.Close()
	return Answer{"result": string(must(io.ReadAll(response.Body)))}
}

func must[Value any](value Value, err error) Value {
	if err != nil {
		log.Fatal(err)
	}
	return value
}
