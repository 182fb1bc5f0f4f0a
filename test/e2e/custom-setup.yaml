schema: orrery/v1
name: setup
network:
  system: custom
  image: { packages: [python3] }
  replicas: 2
  cpu: 100m
  command: [python3, /node.py, "{members.map(m, m.host).join(',')}"]
  setup: { command: [python3, /setup.py], copyTo: /data }
  env: { FAIL: "no", PEER: "{ordinal}" }
  volume: { path: /data, storage: 64Mi }
  ports: { gossip: 8080/udp, http: 8080 }
  files:
    /node.conf: first
    /setup.py: |
      import os, secrets, sys
      if os.environ["FAIL"] == "yes": sys.exit("the genesis template is broken")
      assert not os.path.exists("/var/run/secrets/kubernetes.io") and "PEER" not in os.environ
      open("/setup/shared/genesis", "wb").write(os.urandom(4_200_000))
      for ordinal, host in enumerate(os.environ["ORRERY_MEMBERS"].split()):
          os.mkdir(f"/setup/{ordinal}/config")
          open(f"/setup/{ordinal}/config/key", "w").write(host.split(".")[0] + ":" + secrets.token_hex(16))
          os.chmod(f"/setup/{ordinal}/config/key", 0o600)
    /node.py: |
      import glob, hashlib, http.server, json, os, socket, sys, threading, time
      hosts = sys.argv[1].split(",")
      for host in hosts: socket.gethostbyname(host) # Exit if a name does not resolve.
      other = hosts[1 - int(os.environ["PEER"])]
      udp = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
      udp.bind(("", 8080))
      received = []
      def listen():
          while True: received.append(int(udp.recv(100)))
      def gossip():
          for number in range(10**9):
              try: udp.sendto(b"%d" % number, (other, 8080))
              except OSError: pass
              time.sleep(0.1)
      def describe(path):
          content = open(path, "rb").read()
          text = content.decode() if len(content) < 100 else f"{len(content)} {hashlib.sha256(content).hexdigest()}"
          return f"{os.stat(path).st_mode & 0o777:o} {text}"
      class Handler(http.server.BaseHTTPRequestHandler):
          def log_message(self, *_): pass
          def do_GET(self):
              paths = [path for top in ["/setup", "/data", "/run", "/var/run"] for path in glob.glob(top + "/**", recursive=True)] if self.path == "/state" else []
              files = {path: describe(path) for path in paths if os.path.isfile(path)}
              body = json.dumps({"files": files, "heard": received if paths else []}).encode()
              self.send_response(200); self.send_header("Content-Length", len(body)); self.end_headers(); self.wfile.write(body)
      for task in [listen, gossip]: threading.Thread(target=task, daemon=True).start()
      http.server.ThreadingHTTPServer(("", 8080), Handler).serve_forever()
  operations: { ping: { get: /ping } }
workload: { operations: { ping: 1 }, arrival: { rate: 10/s }, phases: { warmup: 2s, measure: 22s } }
observe: { logs: true }
faults:
  - { at: 1s, kind: partition, for: 5s, links: { isolate: { ordinals: [0] } } }
  - { at: 10s, kind: wipe, target: { ordinals: [1] } }
objectives:
  - { metric: success_ratio, min: 0.5 }
