"""A member that sends sequence numbers over UDP, as replies, to every stable address that has contacted it."""
import glob, http.server, json, os, socket, sys, threading, time

own_address = sys.argv[1]
peers = [peer for peer in "".join(sys.argv[2:]).split(",") if peer not in ("", own_address)]
state = {"address": own_address, "startTime": os.environ["ORRERY_START_TIME"], "deployed": 0, "sources": [], "heard": []}
server, client = (socket.socket(socket.AF_INET, socket.SOCK_DGRAM) for _ in range(2))
server.bind(("", 8080))
client.bind(("", 0))
subscribers = set()

def accept():
    while True:
        subscribers.add(server.recvfrom(100)[1])
        state["sources"] = sorted({address for address, _ in subscribers})

def listen():
    while True: state["heard"].append(int(client.recv(100)))

def send():
    for number in range(10**9):
        packets = [(client, (peer, 8080)) for peer in peers] + [(server, subscriber) for subscriber in list(subscribers)]
        for sender, receiver in packets:
            try: sender.sendto(b"%d" % number, receiver)
            except OSError: pass
        time.sleep(0.1)

class Handler(http.server.BaseHTTPRequestHandler):
    def log_message(self, *_): pass
    def do_GET(self):
        state["deployed"] += self.path == "/deploy"
        body = b""
        if self.path == "/state":
            socket.create_connection((own_address, 8080), timeout=5).close()  # A pod can reach its own address.
            paths = [path for top in ["/setup", "/data"] for path in glob.glob(top + "/**", recursive=True)]
            body = json.dumps({**state, "files": {path: open(path).read() for path in paths if os.path.isfile(path)}}).encode()
        self.send_response(200 if state["deployed"] or self.path == "/state" else 503)
        self.send_header("Content-Length", len(body))
        self.end_headers()
        self.wfile.write(body)

for task in [accept, listen, send]: threading.Thread(target=task, daemon=True).start()
http.server.ThreadingHTTPServer(("", 8080), Handler).serve_forever()
