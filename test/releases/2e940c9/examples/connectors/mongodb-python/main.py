"""A connector that calls a MongoDB replica set with PyMongo."""

import asyncio
import functools
import os

from protocol import serve
from pymongo import AsyncMongoClient
from pymongo.errors import NotPrimaryError, OperationFailure, PyMongoError, ServerSelectionTimeoutError

ALREADY_INITIALIZED = 23


@functools.cache
def client_of(host, port):
    """Returns a client that knows only one member, because the driver decides where a call goes."""
    return AsyncMongoClient(
        host,
        port,
        directConnection=True,
        retryWrites=False,
        retryReads=False,
        serverSelectionTimeoutMS=500,
        w="majority",
        readConcernLevel="linearizable",
    )


async def initiate(client, call):
    """Forms the replica set from all members, and succeeds once it has a primary."""
    domain = call["member"]["host"].partition(".")[2]
    members = [{"_id": i, "host": f"member-{i}.{domain}"} for i in range(int(os.environ["MEMBERS"]))]
    settings = {"electionTimeoutMillis": 3000, "heartbeatIntervalMillis": 500}
    try:
        await client.admin.command("replSetInitiate", {"_id": "load", "members": members, "settings": settings})
    except OperationFailure as error:
        if error.code != ALREADY_INITIALIZED:
            raise
    return (await client.admin.command("hello")).get("primary")


async def role(client, call):
    return "primary" if (await client.admin.command("hello"))["isWritablePrimary"] else "secondary"


async def write(client, call):
    await client.load.values.replace_one({"_id": call["key"]}, {"value": call["value"]}, upsert=True)
    return "ok"


async def read(client, call):
    document = await client.load.values.find_one({"_id": call["key"]})
    return document and document["value"]


async def answer(function, call):
    """Calls a function with the member's client, and turns the errors of the network into answers."""
    client = client_of(call["member"]["host"], call["member"]["port"])
    try:
        return {"result": await function(client, call)}
    except PyMongoError as error:
        # A secondary refuses a call with the code 10107. Other errors of this class interrupt a call that has started.
        is_refused = isinstance(error, NotPrimaryError) and error.details.get("code") == 10107
        no_effect = is_refused or isinstance(error, ServerSelectionTimeoutError)
        return {"error": str(error).partition(", full error")[0], "code": type(error).__name__, "noEffect": no_effect}


def start(first_message):
    return {function.__name__: functools.partial(answer, function) for function in [initiate, role, write, read]}


asyncio.run(serve(start))
