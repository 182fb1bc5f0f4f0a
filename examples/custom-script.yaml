# yaml-language-server: $schema=../schema/experiment.schema.json
# A custom service that replicates its data too late. The run fails: it detects stale reads from the other members, and writes
# that are lost when a member is killed. An objective also checks an application metric.
schema: orrery/v1
name: notes
network:
  system: custom
  image: { packages: [python3] }
  command: [python3, /app/notes.py, "{members.map(m, m.host).join(',')}"]
  files:
    /app/notes.py: |
      import queue, socket, sys, threading, time
      notes, late = {}, queue.Queue()
      others = [host for host in sys.argv[1].split(",") if not host.startswith(socket.gethostname() + ".")]

      def send(host, request):
          with socket.create_connection((host, 8080), timeout=2) as connection:
              connection.sendall(request)
              connection.recv(100)

      def copy():
          while True:
              at, key, value = late.get()
              time.sleep(max(0, at - time.time()))
              for host in others:
                  try:
                      send(host, b"COPY /%s HTTP/1.1\r\nContent-Length: %d\r\n\r\n%s" % (key, len(value), value))
                  except OSError:
                      pass

      def serve(connection):
          with connection, connection.makefile("rb") as lines:
              while request := lines.readline():
                  method, path, _ = request.split()
                  length = 0
                  while (line := lines.readline()) not in (b"\r\n", b""):
                      name, _, content = line.partition(b":")
                      if name.lower() == b"content-length":
                          length = int(content)
                  value = lines.read(length)
                  key = path[1:]
                  if method != b"GET":
                      notes[key] = value
                  if method == b"PUT":
                      late.put((time.time() + 0.5, key, value))
                  told = {b"": b"", b"metrics": b"notes_to_copy %d\n" % late.qsize()}
                  status = b"200 OK" if key in notes or key in told else b"404 Not Found"
                  answer = told.get(key, notes.get(key, b""))
                  about = b"Content-Type: text/plain\r\nContent-Length: %d" % len(answer)
                  connection.sendall(b"HTTP/1.1 %s\r\n%s\r\n\r\n%s" % (status, about, answer))

      threading.Thread(target=copy, daemon=True).start()
      with socket.create_server(("", 8080), backlog=100) as server:
          while True:
              threading.Thread(target=serve, args=[server.accept()[0]], daemon=True).start()
  ports: { http: 8080 }
  metrics: { port: http, path: /metrics }
  operations:
    write: { put: "/{key}", body: "{value}", writes: true }
    read: { get: "/{key}", reads: body }
workload:
  operations: { write: 1, read: 1 }
  arrival: { rate: 100/s }
  phases: { warmup: 2s, measure: 20s }
faults:
  - { at: 5s, kind: kill, target: { ordinals: [1] } }
objectives:
  - { metric: lost_writes, max: 0 }
  - { promql: max(notes_to_copy), max: 1000 }
card: { add: [rolling-restart, stop-all, evict] } # `orrery check` also tests planned restarts
