# Each member rewrites its state file in place, and cannot start if that file is empty.
schema: orrery/v1
name: crash-points
network:
  system: custom
  image: { packages: [python3] }
  replicas: 2
  command: [python3, /node.py]
  files:
    /node.py: |
      import http.server, pathlib, threading, time
      state = pathlib.Path("/data/state")
      count = int(state.read_text()) if state.exists() else 0
      server = http.server.ThreadingHTTPServer(("", 8080), http.server.SimpleHTTPRequestHandler)
      threading.Thread(target=server.serve_forever, daemon=True).start()
      while True:
          count += 1
          state.write_text(str(count))
          time.sleep(0.5)
  ports: { http: 8080 }
  volume: { path: /data }
  operations:
    list: { get: / }
workload:
  operations: { list: 1 }
  arrival: { rate: 10/s }
  phases: { warmup: 1s, measure: 25s }
