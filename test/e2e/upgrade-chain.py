"""A small chain with two versions. Version 1 exits at HALT_HEIGHT, and version 2 migrates its data and continues.

The last member makes a block when transactions wait and two other members have its head. BUG selects a planted bug:

- migration: the migration writes its file in place, so a crash leaves a part of it.
- timing: members cooperate only if they migrated at about the same time.
- clock: the state depends on the age of a block when it is applied.
- format: version 2 cannot read the data of version 1.
- restart: version 2 repeats its migration at every start, which succeeds only once.
- unclean: version 2 can migrate only data that version 1 has closed at SIGTERM.
"""

import hashlib
import json
import os
import signal
import sys
import threading
import time
import urllib.request
from http.client import HTTPException
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

VERSION = int(os.environ["VERSION"])
HALT_HEIGHT = int(os.environ["HALT_HEIGHT"])
BUG = os.environ["BUG"]
HOST, HOSTS = sys.argv[1], sys.argv[2].split(",")
OLD_FILE, FILE = Path("/data/old.log"), Path("/data/old.log" if VERSION == 1 else "/data/new.log")
CLOSED_FILE = Path("/data/closed")

changed = threading.Condition()
pending, included, peers = set(), set(), {}


def digest(value):
    return hashlib.sha256(json.dumps(value).encode()).hexdigest()


def write(path, mode, items):
    with path.open(mode, buffering=0) as file:
        for item in items:
            file.write(json.dumps(item).encode() + b"\n")
        os.fsync(file.fileno())


def read(path):
    return [json.loads(line) for line in path.read_text().splitlines()]


def open_store():
    """Returns the header and the records of the data file, after creating or migrating it."""
    if BUG == "restart" and FILE.exists() and FILE != OLD_FILE:
        sys.exit("fatal: the target of the migration exists")
    if not FILE.exists():
        old = read(OLD_FILE)[1:] if OLD_FILE.exists() else []
        if old and (BUG == "format" or len(old) < HALT_HEIGHT):
            sys.exit(f"fatal: cannot migrate the data at height {len(old)}")
        if old and BUG == "unclean" and not CLOSED_FILE.exists():
            sys.exit("fatal: the old store was not closed")
        target = FILE if BUG == "migration" else Path("/data/migration.tmp")
        write(target, "wb", [{"migrated": len(old), "since": time.time() if old else 0}, *old])
        target.rename(FILE)
        os.fsync(os.open("/data", os.O_RDONLY))
    first, *others = read(FILE)
    if len(others) < first["migrated"]:
        sys.exit(f"fatal: the store has {len(others)} of {first['migrated']} blocks")
    return first, others


def close_store(*_):
    CLOSED_FILE.touch()
    os._exit(0)


def stop_at_halt_height():
    if VERSION == 1 and len(records) >= HALT_HEIGHT > 0:
        print(f"UPGRADE NEEDED at height {HALT_HEIGHT}", flush=True)
        time.sleep(1)  # Peers fetch the last block in this time.
        os._exit(1)


def apply(block):
    """Appends a block. The caller holds the lock."""
    is_expired = BUG == "clock" and time.time() - block["time"] > 30
    state = digest([records[-1]["state"] if records else "", [] if is_expired else block["txs"]])
    record = {"block": block, "hash": digest(block), "state": state}
    write(FILE, "ab", [record])
    records.append(record)
    included.update(block["txs"])
    pending.difference_update(included)
    changed.notify_all()
    stop_at_halt_height()


def follow(host):
    while True:
        time.sleep(0.2)
        try:
            peer = json.load(urllib.request.urlopen(f"http://{host}:8080/sync/{len(records)}", timeout=1))
        except (OSError, HTTPException):
            continue
        with changed:
            peers[host] = {**peer, "seen": time.time()}
            for block in peer["blocks"]:
                if block["height"] == len(records) + 1:
                    apply(block)


def has_quorum():
    live = [peer for peer in peers.values() if time.time() - peer["seen"] < 1]
    times = sorted([header["since"]] + [peer["since"] for peer in live if peer["height"] == len(records)])
    return any(BUG != "timing" or last - first < 5 for first, last in zip(times, times[2:], strict=False))


def propose():
    while True:
        time.sleep(0.5)
        with changed:
            if pending and has_quorum():
                parent = records[-1]["hash"] if records else ""
                apply({"height": len(records) + 1, "parent": parent, "time": time.time(), "txs": sorted(pending)})


def submit(transaction):
    """Returns true once a transaction is in a block."""
    if HOST != HOSTS[-1]:
        try:
            return urllib.request.urlopen(f"http://{HOSTS[-1]}:8080/tx", transaction.encode(), 4).status == 200
        except (OSError, HTTPException):
            return False
    with changed:
        pending.update({transaction} - included)
        return changed.wait_for(lambda: transaction in included, 3)


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        name, _, argument = self.path[1:].partition("/")
        height = int(argument or len(records))
        if name != "block":
            blocks = [record["block"] for record in records[height : height + 10]]
            self.reply(200, {"height": len(records), "since": header["since"], "blocks": blocks})
        elif 1 <= height <= len(records):
            self.reply(200, records[height - 1])
        else:
            self.reply(404, {})

    def do_POST(self):
        self.reply(200 if submit(self.rfile.read(int(self.headers["content-length"])).decode()) else 500, {})

    def reply(self, status, value):
        body = json.dumps(value).encode()
        self.send_response(status)
        self.send_header("content-length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


header, records = open_store()
if BUG == "unclean":
    signal.signal(signal.SIGTERM, close_store)
included.update(transaction for record in records for transaction in record["block"]["txs"])
ThreadingHTTPServer.request_queue_size = 128
threading.Thread(target=ThreadingHTTPServer(("", 8080), Handler).serve_forever).start()
stop_at_halt_height()
for other in set(HOSTS) - {HOST}:
    threading.Thread(target=follow, args=[other]).start()
propose()
