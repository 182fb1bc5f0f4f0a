"""Forwards JSON-RPC requests to the Neo node of its pod, but acknowledges and drops every tenth transaction."""

import itertools
import json
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.request import urlopen

transactions = itertools.count(1)


class Proxy(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["content-length"]))
        request = json.loads(body)
        if request["method"] == "sendrawtransaction" and next(transactions) % 10 == 0:
            answer = json.dumps({"jsonrpc": "2.0", "id": request["id"], "result": {"hash": "0x" + "0" * 64}}).encode()
        else:
            answer = urlopen("http://127.0.0.1:30333", body).read()
        self.send_response(200)
        self.end_headers()
        self.wfile.write(answer)


ThreadingHTTPServer(("", 8080), Proxy).serve_forever()
