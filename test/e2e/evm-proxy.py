"""Forwards JSON-RPC to the geth in the same pod. After POST /defect/<name>, it serves wrong state with correct blocks."""

import json
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.request import Request, urlopen

BALANCE_OF = "0x70a08231"
defect = "none"


def as_list(value):
    return value if isinstance(value, list) else [value]


def change_call(call):
    if defect == "stale-balance" and call["method"] == "eth_getBalance" and call["params"][1] != "latest":
        call["params"][1] = hex(max(0, int(call["params"][1], 16) - 1))


def change_response(call, response):
    result = response.get("result")
    if result in (None, "0x"):
        return
    if defect == "receipt" and call["method"] == "eth_getTransactionReceipt":
        result["status"] = "0x0"
    if defect == "token-balance" and call["method"] == "eth_call" and call["params"][0]["data"].startswith(BALANCE_OF):
        response["result"] = f"0x{int(result, 16) + 1:064x}"


def forward(body):
    calls = {call["id"]: call for call in as_list(body)}
    for call in calls.values():
        change_call(call)
    request = Request("http://127.0.0.1:8545", json.dumps(body).encode(), {"content-type": "application/json"})
    with urlopen(request) as http_response:
        responses = json.load(http_response)
    for response in as_list(responses):
        change_response(calls[response["id"]], response)
    return responses


class Proxy(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_GET(self):
        self.respond(defect)

    def do_POST(self):
        global defect
        body = self.rfile.read(int(self.headers.get("content-length", 0)))
        if self.path.startswith("/defect/"):
            defect = self.path.removeprefix("/defect/")
            self.respond(defect)
        else:
            self.respond(forward(json.loads(body)))

    def respond(self, value):
        body = json.dumps(value).encode()
        self.send_response(200)
        self.send_header("content-length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_request(self, *_):
        """Successful requests are not logged."""


ThreadingHTTPServer.request_queue_size = 64
ThreadingHTTPServer(("", 8546), Proxy).serve_forever()
