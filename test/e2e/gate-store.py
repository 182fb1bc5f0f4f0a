"""A store with one member. The first word of /build, which is part of the image, selects a defect."""

import json
import os
import signal
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

signal.signal(signal.SIGTERM, lambda *_: os._exit(0))
defect = Path("/build").read_text().split()[0]
marker = Path("/data/initialized")
log = Path("/data/log")

if defect == "crashes":
    raise SystemExit("this build cannot start")
if defect != "cannot-initialize":
    marker.touch()
accepts_writes = defect != "refuses-writes" and marker.exists()
entries = dict(json.loads(line) for line in log.read_text().splitlines()) if log.exists() else {}


class Handler(BaseHTTPRequestHandler):
    def log_message(self, *_):
        pass

    def respond(self, status, text=""):
        self.send_response(status)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())

    def do_GET(self):
        self.respond(200 if self.path in entries else 404, entries.get(self.path, ""))

    def do_PUT(self):
        value = self.rfile.read(int(self.headers["Content-Length"])).decode()
        if accepts_writes:
            entries[self.path] = value
            with log.open("a") as file:
                file.write(json.dumps([self.path, value]) + "\n")
        self.respond(200 if accepts_writes else 500)


ThreadingHTTPServer(("", 8080), Handler).serve_forever()
