"""A chain and key-value store with one member. MIGRATION selects the defect of a later version."""

import hashlib
import json
import os
import signal
import sqlite3
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

MIGRATIONS = {
    "none": "select ?",
    "damage-blocks": "update blocks set body = '[\"migrated\"]' where height < ?",
    "drop-keys": "delete from entries where height < ?",
    "crash": "insert into blocks select * from blocks where height > ?",
}
database = sqlite3.connect("/data/chain.db", check_same_thread=False, isolation_level=None)
lock = threading.RLock()


def query(statement: str, *values: int | str) -> tuple | None:
    with lock:
        return database.execute(statement, values).fetchone()


def head() -> int:
    return query("select coalesce(max(height), 0) from blocks")[0]


def hash_of(height: int) -> str:
    return hashlib.sha256(b"%d" % height).hexdigest() if height else ""


def grow(count: int) -> None:
    with lock:
        for height in range(head() + 1, head() + 1 + count):
            query("insert into blocks values (?, ?)", height, json.dumps([f"reward-{height}"]))


def block(height: int) -> str | None:
    row = query("select body from blocks where height = ?", height)
    return row and json.dumps({"hash": hash_of(height), "parent": hash_of(height - 1), "body": json.loads(row[0])})


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def respond(self, text: str | None) -> None:
        self.send_response_only(404 if text is None else 200)
        self.send_header("Content-Length", str(len(text or "")))
        self.end_headers()
        self.wfile.write((text or "").encode())

    def do_GET(self) -> None:
        if self.path.startswith("/blocks/"):
            self.respond(block(int(self.path.split("/")[2])))
        elif self.path.startswith("/keys/"):
            row = query("select value from entries where key = ?", self.path)
            self.respond(row and row[0])
        elif self.path == "/grow":
            grow(1500)
            self.respond("")
        else:
            self.respond(json.dumps({"height": head()}))

    def do_PUT(self) -> None:
        value = self.rfile.read(int(self.headers["Content-Length"])).decode()
        query("replace into entries values (?, ?, ?)", self.path, value, head())
        self.respond("")


query("pragma synchronous = off")
query("create table if not exists blocks (height integer primary key, body text)")
query("create table if not exists entries (key text primary key, value text, height integer)")
query(MIGRATIONS[os.environ["MIGRATION"]], head() - 1000)
signal.signal(signal.SIGTERM, lambda *_: os._exit(0))
threading.Thread(target=ThreadingHTTPServer(("", 8080), Handler).serve_forever, daemon=True).start()
while True:
    grow(1)
    time.sleep(0.25)
