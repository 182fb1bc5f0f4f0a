"""The connector protocol of Orrery, which its docs/guides/connectors.md specifies."""

import asyncio
import json
import sys


async def serve(start):
    """Answers calls until the driver closes the standard input.

    `start` gets the driver's first message, and returns the functions by name. Each function is a coroutine that gets a
    call and returns an answer: a "result" or an "error", and optionally "code", "noEffect", "transaction" and "sender".
    An exception ends the program, which makes the run invalid.
    """
    output, sys.stdout = sys.stdout, sys.stderr  # A line that an SDK prints would be taken for an answer.
    running = {}

    def send(message):
        print(json.dumps(message), file=output, flush=True)

    async def answer(call, function):
        fields = {"error": "unknown function", "code": "unknown_function"}
        try:
            if function is not None:
                fields = await function(call)
        except asyncio.CancelledError:
            fields = {"error": "canceled"}
        del running[call["id"]]
        send({"id": call["id"], **fields})

    lines = asyncio.StreamReader(limit=2**24)
    loop = asyncio.get_running_loop()
    await loop.connect_read_pipe(lambda: asyncio.StreamReaderProtocol(lines), sys.stdin)
    functions = start(json.loads(await lines.readline()))
    send({"protocol": 1})
    async with asyncio.TaskGroup() as tasks:
        async for line in lines:
            call = json.loads(line)
            if "id" in call:
                running[call["id"]] = tasks.create_task(answer(call, functions.get(call["call"])))
            elif call.get("cancel") in running:
                loop.call_soon(running[call["cancel"]].cancel)  # A task that has not started would not answer.
