# A longest-chain protocol with one leader per 500 ms slot. Every seventh slot is empty, as is any slot whose leader is
# down.
schema: orrery/v1
name: slot-chain
network:
  system: custom
  image: { packages: [python3] }
  replicas: 4
  cpu: 100m
  command: [python3, /app/node.py, "{ordinal}", "{members.map(m, m.host).join(',')}"]
  files:
    /app/node.py: |
      import hashlib, json, sys, threading, time, urllib.request
      from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

      ordinal, hosts = int(sys.argv[1]), sys.argv[2].split(",")
      chain, lock = [], threading.Lock()

      def follow(host):
          while True:
              time.sleep(0.1)
              try:
                  other = json.load(urllib.request.urlopen(f"http://{host}:8080/chain", timeout=0.5))
              except OSError:
                  continue
              with lock:
                  if len(other) > len(chain):
                      chain[:] = other

      def propose():
          while True:
              time.sleep(0.501 - time.time() % 0.5)
              slot = int(time.time() * 2)
              if slot % len(hosts) == ordinal and slot % 7 != 0:
                  with lock:
                      parent = chain[-1]["hash"] if chain else "genesis"
                      digest = hashlib.sha256(f"{parent} {slot}".encode()).hexdigest()
                      chain.append({"slot": slot, "hash": digest, "parent": parent})

      class Handler(BaseHTTPRequestHandler):
          def log_message(self, *_):
              pass

          def do_GET(self):
              with lock:
                  responses = {f"/slot/{block['slot']}": block for block in chain}
                  responses.update({"/chain": chain, "/head": chain[-1] if chain else {"slot": 0}})
                  body = json.dumps(responses.get(self.path)).encode()
              self.send_response(200 if self.path in responses else 404)
              self.send_header("Content-Length", str(len(body)))
              self.end_headers()
              self.wfile.write(body)

      for host in hosts[:ordinal] + hosts[ordinal + 1:]:
          threading.Thread(target=follow, args=(host,), daemon=True).start()
      threading.Thread(target=propose, daemon=True).start()
      ThreadingHTTPServer.request_queue_size = 64
      ThreadingHTTPServer(("", 8080), Handler).serve_forever()
  ports: { http: 8080 }
  chain:
    head: { get: /head, height: json.slot }
    block: { get: "/slot/{height}", hash: json.hash }
    final: { depth: 4 }
    settle: 10s
  operations:
    status: { get: /head }
workload: { operations: { status: 1 }, arrival: { rate: 5/s }, phases: { warmup: 5s, measure: 20s } }
