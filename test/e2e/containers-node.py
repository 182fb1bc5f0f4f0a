"""The node for containers.yaml. GET /state reports its IP, version and files, and GET /toggle toggles readiness."""
import glob, http.server, json, os, signal, sys

port, ip = int(sys.argv[1]), sys.argv[2]
role = open("/role").read()
open(f"/data/{role}", "w").write("written")
is_ready = True


def state():
    paths = [path for top in ["/data", "/tmp", "/setup"] for path in glob.glob(top + "/**", recursive=True)]
    files = {path: open(path).read() for path in paths if os.path.isfile(path)}
    return json.dumps({"ip": ip, "version": os.environ["VERSION"], "files": files})


class Handler(http.server.BaseHTTPRequestHandler):
    def log_message(self, *_):
        pass

    def do_GET(self):
        global is_ready
        if self.path == "/toggle":
            is_ready = not is_ready
        bodies = {"/role": role, "/metrics": f"node_port {port}\n"}
        body = (state() if self.path == "/state" else bodies.get(self.path, "")).encode()
        self.send_response(503 if self.path == "/ready" and not is_ready else 200)
        self.send_header("Content-Type", "text/plain; version=0.0.4")
        self.send_header("Content-Length", len(body))
        self.end_headers()
        self.wfile.write(body)


signal.signal(signal.SIGTERM, lambda *_: os._exit(0))
print(role, "runs version", os.environ["VERSION"])
http.server.ThreadingHTTPServer((ip, port), Handler).serve_forever()
