"""A replicated store with majority reads and writes. The variable DEFECT selects a bug that only a planned restart shows."""

import json
import os
import signal
import socket
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor, as_completed
from http.client import HTTPConnection
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

ORDINAL = int(sys.argv[1])
HOSTS = sys.argv[2].split(",")
DEFECT = os.environ.get("DEFECT", "")
QUORUM = len(HOSTS) // 2 + 1
LOG = "/data/log"
REJOINS_AT = time.time() + (float(os.environ.get("REJOIN_SECONDS", "0")) if os.path.exists(LOG) else 0)

values = {}
lock = threading.Lock()
pool = ThreadPoolExecutor(64)
addresses = {}
reached_at = {}  # When each peer last answered, and whether it had joined.
pinged_at = {}
joined = threading.Event()

with open(LOG, "a+") as stored:
    stored.seek(0)
    complete = [line for line in stored if line.endswith("\n")]
    stored.truncate(sum(map(len, complete)))
    values.update(map(json.loads, complete))
log = os.open(LOG, os.O_WRONLY | os.O_APPEND | os.O_SYNC)


def call(peer, path, body=None):
    connection = HTTPConnection(addresses[peer], 8080, timeout=0.5)
    try:
        connection.request("POST", path, json.dumps(body))
        response = connection.getresponse()
        if response.status != 200:
            raise OSError(response.status)
        return json.load(response)
    finally:
        connection.close()


def watch(peer):
    while True:
        try:
            if time.time() - reached_at.get(peer, (0, False))[0] > 0.5:
                addresses[peer] = socket.gethostbyname(HOSTS[peer])
            has_joined = call(peer, "/ping", ORDINAL)
            reached_at[peer] = (time.time(), has_joined)
        except OSError:
            reached_at.pop(peer, None)
        time.sleep(0.25)


def join():
    """A member has joined once a quorum answers it, and every peer that it reaches has its new address."""
    while time.time() < REJOINS_AT or len(reached_at) < QUORUM or not set(reached_at) <= set(pinged_at):
        time.sleep(0.05)
    joined.set()


def voters():
    return sorted(peer for peer, (_, has_joined) in list(reached_at.items()) if has_joined)


def from_quorum(path, body):
    answers = []
    for future in as_completed([pool.submit(call, peer, path, body) for peer in list(reached_at)]):
        if future.exception() is None:
            answers.append(future.result())
        if len(answers) == QUORUM:
            return answers
    raise OSError("no quorum")


def keep(key, entry):
    with lock:
        if entry > values.get(key, [0, ""]):
            os.write(log, (json.dumps([key, entry]) + "\n").encode())
            values[key] = entry


def read(key):
    entries = from_quorum("/read", key)
    if min(entries) != max(entries):
        from_quorum("/keep", [key, max(entries)])
    return max(entries)


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def answer(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0))).decode()
        try:
            status, text = self.route(body)
        except OSError as error:
            status, text = 503, str(error)
        self.send_response(status)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())

    do_GET = do_PUT = do_POST = answer

    def route(self, body):
        if self.path == "/ping":
            pinged_at[json.loads(body)] = time.time()
            return 200, json.dumps(joined.is_set())
        if self.path == "/hook":
            print("a peer ran its hook")
            return 200, ""
        if self.path == "/live":
            lacks_quorum = DEFECT == "live-needs-quorum" and joined.is_set() and len(voters()) < QUORUM
            return (503, "no quorum") if lacks_quorum else (200, "")
        if self.path == "/ready" and (joined.is_set() or DEFECT == "ready-early"):
            return 200, ""
        if not joined.is_set():
            return 503, "not joined"
        if self.path == "/status":
            return 200, json.dumps({"isLeader": len(voters()) >= QUORUM and voters()[0] == ORDINAL})
        if self.path == "/read":
            return 200, json.dumps(values.get(json.loads(body), [0, ""]))
        if self.path == "/keep":
            return 200, json.dumps(keep(*json.loads(body)))
        if self.command == "PUT":
            from_quorum("/keep", [self.path, [time.time_ns(), body]])
            return 200, ""
        version, value = read(self.path)
        return (200, value) if version else (404, "")

    def log_message(self, *_):
        pass


class Server(ThreadingHTTPServer):
    request_queue_size = 128

    def handle_error(self, *_):
        pass  # A peer that has stopped closes its connections.


def shut_down(*_):
    if DEFECT == "bad-compaction":
        lock.acquire()
        os.ftruncate(log, 0)
    os._exit(0)


signal.signal(signal.SIGTERM, shut_down)
if os.path.exists("/data/hook-ran"):
    print(f"member {ORDINAL} found the mark of its hook")
    os.remove("/data/hook-ran")
if DEFECT == "no-second-start" and values:
    REJOINS_AT = float("inf")
for ordinal in range(len(HOSTS)):
    threading.Thread(target=watch, args=[ordinal], daemon=True).start()
threading.Thread(target=join, daemon=True).start()
Server(("", 8080), Handler).serve_forever()
