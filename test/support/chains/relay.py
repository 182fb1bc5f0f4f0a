"""Forwards the port 8080 to the host in the first argument, so that a program with one member can have several."""

import asyncio
import contextlib
import os
import signal
import sys


async def copy(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    with contextlib.closing(writer), contextlib.suppress(OSError):
        while data := await reader.read(65536):
            writer.write(data)


async def forward(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    # The client sees a closed connection while the other member is down.
    with contextlib.closing(writer), contextlib.suppress(OSError):
        answers, requests = await asyncio.wait_for(asyncio.open_connection(sys.argv[1], 8080), 1)
        await asyncio.gather(copy(reader, requests), copy(answers, writer))


async def serve() -> None:
    await (await asyncio.start_server(forward, "0.0.0.0", 8080)).serve_forever()


signal.signal(signal.SIGTERM, lambda *_: os._exit(0))
asyncio.run(serve())
