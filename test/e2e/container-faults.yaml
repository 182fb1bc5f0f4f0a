# Each container logs the fault effects that it observes, and `front` also logs how `store` responds. The log objectives
# therefore confirm the conductor's evidence from inside the pods.
schema: orrery/v1
name: container-faults
network:
  system: custom
  image: { packages: [python3] }
  replicas: 3
  containerName: front
  command: [python3, -u, /node.py, front, "8080", "{ordinal}"]
  cpu: 50m
  cpuLimit: 500m
  memory: 64Mi
  ports: { http: 8080 }
  volume: { path: /data, storage: 64Mi }
  files: &files
    /node.py: |
      import os, socket, sys, threading, time
      name, port, ordinal = sys.argv[1:]
      def log(text): print(f"{name}-{ordinal} {text}")
      with open(f"/data/{name}-starts", "a") as starts:
          starts.write("x")
          log(f"start {starts.tell()}")
      def serve(connection):
          with connection:
              try:
                  while connection.recv(4096): connection.sendall(b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")
              except OSError: pass # The client disconnected.
      def watch(check):
          last = "ok"
          while True:
              time.sleep(0.2)
              state = check()
              if state not in (last, "ok"): log(state)
              last = state
      def sync():
          with open(f"/data/{name}-data", "w") as file:
              try: os.fsync(file)
              except OSError: return "cannot sync"
          return "ok"
      started = time.time()
      def clock(): return "has a wrong clock" if time.time() < started else "ok"
      has_answered = False
      def store():
          global has_answered
          try:
              with socket.create_connection(("127.0.0.1", 8081), timeout=2) as connection:
                  connection.sendall(b"?")
                  connection.recv(100)
              has_answered = True
          except ConnectionRefusedError:
              if has_answered and ordinal == "2": os._exit(3) # This member crashes if its store is down.
              if has_answered: return "is refused"
          except TimeoutError: return "times out"
          except ConnectionResetError: pass # The store was killed during this request.
          return "ok"
      for check in [sync, clock] + ([store] if name == "front" else []):
          threading.Thread(target=watch, args=[check], daemon=True).start()
      with socket.create_server(("", int(port)), backlog=100) as server:
          while True: threading.Thread(target=serve, args=[server.accept()[0]], daemon=True).start()
  containers:
    store:
      command: [python3, -u, /node.py, store, "8081", "{ordinal}"]
      cpu: 50m
      cpuLimit: 500m
      memory: 64Mi
      ports: { store: 8081 }
      volume: { path: /data }
      files: *files
  operations:
    ping: { get: / }
workload:
  operations: { ping: 1 }
  arrival: { rate: 20/s }
  phases: { warmup: 2s, measure: 48s }
faults:
  - { at: 2s, kind: kill, for: 4s, container: store, target: { ordinals: [0] } }
  - { at: 2s, kind: pause, for: 4s, container: store, target: { ordinals: [1] } }
  - { at: 2s, kind: kill, for: 3s, container: store, target: { ordinals: [2] } }
  - { at: 10s, kind: clock, for: 3s, offset: -1h, container: store, target: { ordinals: [1] } }
  - { at: 16s, kind: disk, for: 3s, sync: fails, container: store, target: { ordinals: [1] } }
  - { at: 22s, kind: slow, for: 5s, cpu: 100m, container: store, target: { ordinals: [1] } }
  - { at: 34s, kind: memory, container: store, target: { ordinals: [1] } }
  - { at: 12s, kind: kill, for: 2s, container: store, target: { ordinals: [0] } } # Kubernetes delays this second restart.
  - { at: 38s, kind: kill, container: front, target: { ordinals: [0] } }
  - { at: 22s, kind: kill, target: { ordinals: [2] } }
objectives:
  - { log: "front-0 is refused", min: 2 }
  - { log: "store-0 start [23]", min: 2, max: 2 }
  - { log: "front-0 start", min: 1, max: 1 }
  - { log: "front-1 times out", min: 1 }
  - { log: "store-1 has a wrong clock", min: 1 }
  - { log: "store-1 cannot sync", min: 1 }
  - { log: "store-1 start 2", min: 1, max: 1 }
  - { log: "front-1 (start|has a wrong clock|cannot sync)", max: 0 }
