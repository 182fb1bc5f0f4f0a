encryptionsalt: v1:LYYFG/NeKwE=:v1:gnm9dnQzfYnOabzK:w0VGzkOH9BTIw4ceCHl1DCbP/wSqvA==
config:
  orrery:rootSecret:
    secure: v1:1Ie2cSYnLUHIZaro:3379e3QAJNMZaBsGnO+Dp5Dzef100sMMvAK9yhPrnR3ZAF+ha6BjlUkDWY7E7FnCkgwR85rOgmCvTtdJFp83S9BczLb7Sd8cZ1LOmZU1yAs=
  orrery:experiment: released-quorum.json
  orrery:target: local
