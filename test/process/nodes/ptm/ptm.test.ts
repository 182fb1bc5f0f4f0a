import { randomBytes } from "node:crypto";
import { readdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { Agent, request } from "undici";
import { afterEach, expect, test } from "vitest";
import { memberPublicKey } from "../../../../components/kubernetes/identity.ts";
import { readConfig } from "../../../../nodes/ptm/config.ts";
import { openEnvelope, sealEnvelope } from "../../../../nodes/ptm/envelope.ts";
import { memberKeys } from "../../../../nodes/ptm/keys.ts";
import { decryptPayload, hashOf, payloadFor, seal } from "../../../../nodes/ptm/payload.ts";
import { groupKey, keyOf, PtmNetwork, type PtmProcess } from "../../../support/chains/ptm.ts";

let network: PtmNetwork | undefined;
afterEach(async () => {
  await network?.destroy();
  network = undefined;
});

interface PtmResponse {
  readonly status: number;
  readonly body: Buffer;
  readonly problem: string;
}

async function call(
  member: PtmProcess,
  method: "GET" | "POST",
  path: string,
  headers: Record<string, string> = {},
  body?: Buffer | string,
): Promise<PtmResponse> {
  const unix = member.nodeUrl.startsWith("unix:");
  const dispatcher = new Agent(unix ? { connect: { socketPath: member.nodeUrl.slice("unix:".length) } } : {});
  try {
    const base = unix ? "http://c" : member.nodeUrl;
    const response = await request(`${base}${path}`, { method, headers, body: body ?? null, dispatcher });
    const problem = String(response.headers["orrery-problem"] ?? "");
    return { status: response.statusCode, body: Buffer.from(await response.body.arrayBuffer()), problem };
  } finally {
    await dispatcher.close();
  }
}

const send = (member: PtmProcess, payload: Buffer, ...to: number[]): Promise<PtmResponse> =>
  call(member, "POST", "/sendraw", { "c11n-to": to.map(keyOf).join(",") }, payload);
const receive = (member: PtmProcess, hash: string): Promise<PtmResponse> =>
  call(member, "GET", "/receiveraw", { "c11n-key": hash });

async function damage(member: PtmProcess, hash: string): Promise<void> {
  const file = join(member.dataDir, "payloads", Buffer.from(hash, "base64").toString("hex"));
  const text = await readFile(file, "utf8");
  await writeFile(file, text.replace('"version":1', '"version":2'));
}

test("derives the same public key as the deployment plan", () => {
  const { publicKey } = memberKeys(groupKey, 3);
  expect(Buffer.from(publicKey).toString("hex")).toBe(memberPublicKey(groupKey, "ptm", 3));
});

test("only the sender and the recipients can decrypt a payload, and tampering is detected", () => {
  const [sender, recipient, outsider] = [0, 1, 2].map((ordinal) => memberKeys(groupKey, ordinal));
  if (sender === undefined || recipient === undefined || outsider === undefined)
    throw new Error("expected three members");
  const sealed = seal(Buffer.from("secret"), sender, [keyOf(1)]);
  const copy = payloadFor(sealed, keyOf(1));
  expect(Buffer.from(decryptPayload(copy, recipient)).toString()).toBe("secret");
  expect(Buffer.from(decryptPayload(sealed, sender)).toString()).toBe("secret");
  expect(copy.boxes.map((box) => box.party)).toEqual([keyOf(1)]);
  expect(() => decryptPayload(sealed, outsider)).toThrow("not for this key");
  expect(() => decryptPayload({ ...sealed, sender: keyOf(2) }, recipient)).toThrow("another sender");
  const altered = Buffer.from(sealed.cipherText, "base64");
  altered[0] = (altered[0] ?? 0) ^ 1;
  expect(() => decryptPayload({ ...sealed, cipherText: altered.toString("base64") }, recipient)).toThrow("was altered");
  expect(Buffer.from(hashOf(sealed), "base64")).toHaveLength(64);
});

test("in constellation mode, the two parties can read a payload and a third member cannot", async () => {
  network = await PtmNetwork.create(3, "constellation");
  const [first, second, third] = [0, 1, 2].map((ordinal) => (network as PtmNetwork).member(ordinal));
  if (first === undefined || second === undefined || third === undefined) throw new Error("expected three members");
  expect((await call(first, "GET", "/upcheck")).body.toString()).toBe("I'm up!");
  expect((await call(first, "GET", "/version")).status).toBe(404); // GoQuorum detects Constellation by this 404.

  const payload = randomBytes(5_000);
  const sent = await send(first, payload, 1);
  const hash = sent.body.toString();
  expect(sent.status, sent.problem).toBe(200);
  expect(Buffer.from(hash, "base64")).toHaveLength(64);
  expect((await receive(first, hash)).body).toEqual(payload);
  expect((await receive(second, hash)).body).toEqual(payload);
  expect((await receive(third, hash)).status).toBe(404);
  expect(await readdir(join(third.dataDir, "payloads"))).toEqual([]);

  const json = JSON.stringify({ payload: payload.toString("base64"), to: [keyOf(2)] });
  const { key } = JSON.parse((await call(second, "POST", "/send", {}, json)).body.toString());
  expect((await receive(third, key)).body).toEqual(payload);
  expect((await receive(first, key)).status).toBe(404);

  await damage(second, key);
  const damaged = await receive(second, key);
  expect(damaged.status).toBe(500);
  expect(damaged.problem).toContain("damaged: its checksum does not match");
  expect((await receive(third, key)).body).toEqual(payload);

  expect(first.log).toContain("stand-in");
  expect(first.log + second.log + third.log).not.toContain(groupKey);
});

test("in tessera mode, serves the endpoints that GoQuorum's client calls", async () => {
  network = await PtmNetwork.create(2, "tessera");
  const [first, second] = network.members;
  if (first === undefined || second === undefined) throw new Error("expected two members");
  expect((await call(first, "GET", "/version")).body.toString()).toContain("stand-in");
  expect(JSON.parse((await call(first, "GET", "/version/api")).body.toString())).toEqual(["1.0"]);

  const payload = randomBytes(100).toString("base64");
  const stored = await call(first, "POST", "/storeraw", {}, JSON.stringify({ payload }));
  const { key } = JSON.parse(stored.body.toString()) as { key: string };
  const path = `/transaction/${encodeURIComponent(key)}`;
  expect((await call(second, "GET", `${path}?isRaw=false`)).status).toBe(404);
  const raw = JSON.parse((await call(first, "GET", `${path}?isRaw=true`)).body.toString());
  expect(raw).toMatchObject({ payload, senderKey: keyOf(0) });

  const signed = await call(first, "POST", "/sendsignedtx", { "c11n-to": keyOf(1) }, Buffer.from(key, "base64"));
  expect(signed.body.toString()).toBe(key);
  const received = JSON.parse((await call(second, "GET", `${path}?isRaw=false`)).body.toString());
  expect(received).toMatchObject({ payload, senderKey: keyOf(0), managedParties: [keyOf(1)], privacyFlag: 0 });
  expect((await call(first, "GET", `${path}/isSender`)).body.toString()).toBe("true");
  expect((await call(second, "GET", `${path}/isSender`)).body.toString()).toBe("false");
  expect((await call(first, "GET", `${path}/participants`)).body.toString().split(",").sort()).toEqual(
    [keyOf(0), keyOf(1)].sort(),
  );
  const unknown = await call(second, "POST", "/sendsignedtx", { "c11n-to": keyOf(0) }, Buffer.from(key, "base64"));
  expect(unknown.status, "only its sender can name further parties").toBe(404);
});

test("the client port allows sending payloads but not retrieving them, and serves /readyz and /metrics", async () => {
  network = await PtmNetwork.create(2, "constellation");
  const first = network.member(0);
  const fetchClient = async (path: string, init?: RequestInit) => await fetch(`${first.clientUrl}${path}`, init);
  const sent = await fetchClient("/sendraw", { method: "POST", body: "payload", headers: { "c11n-to": keyOf(1) } });
  const hash = await sent.text();
  expect((await receive(network.member(1), hash)).body.toString()).toBe("payload");
  expect((await fetchClient("/receiveraw", { headers: { "c11n-key": hash } })).status).toBe(404);
  await expect.poll(async () => (await fetchClient("/readyz")).status, { timeout: 10_000 }).toBe(200);
  const metrics = await (await fetchClient("/metrics")).text();
  expect(metrics).toContain('orrery_ptm_push_total{outcome="stored"} 1');
  expect(metrics).toContain("orrery_ptm_payloads 1");
});

test("reports unknown keys, malformed keys and unreachable members", async () => {
  network = await PtmNetwork.create(2, "constellation", false);
  const first = network.member(0);
  await first.start({ PTM_PUSH_LIMIT_MS: "300" });
  const unknown = await send(first, Buffer.from("payload"), 5);
  expect(unknown).toMatchObject({ status: 400 });
  expect(unknown.problem).toContain(`no member has the public key ${keyOf(5)}`);
  const malformed = await call(first, "POST", "/sendraw", { "c11n-to": "AAAA" }, "payload");
  expect(malformed).toMatchObject({ status: 400, problem: '"AAAA" is no public key: 32 bytes in base64' });
  const unreachable = await send(first, Buffer.from("payload"), 1);
  expect(unreachable.status).toBe(503);
  expect(unreachable.problem).toMatch(/^member 1 at http:\/\/127.0.0.1:\d+ did not take the payload within 300 ms: /);
  expect((await call(first, "POST", "/sendraw", { "c11n-from": keyOf(1) }, "payload")).problem).toContain(
    "sent from this member's key only",
  );
  expect((await call(first, "POST", "/sendraw", {}, "")).problem).toContain("empty");
});

test("discovers a member that joins later, and waits for a member that is not running yet", async () => {
  network = await PtmNetwork.create(2, "constellation", false);
  const [first, second] = network.members;
  if (first === undefined || second === undefined) throw new Error("expected two members");
  await network.writePeers(1);
  await first.start({ PTM_PUSH_LIMIT_MS: "60000" });
  expect((await send(first, Buffer.from("payload"), 1)).status).toBe(400);
  await network.writePeers(2);
  const waiting = send(first, Buffer.from("payload"), 1);
  await second.start();
  const sent = await waiting;
  expect(sent.status, sent.problem).toBe(200);
  expect((await receive(second, sent.body.toString())).body.toString()).toBe("payload");
});

test("a new member is ready only when every running member has it in its own copy of the peers file", async () => {
  network = await PtmNetwork.create(3, "constellation", false);
  const [first, , added] = network.members;
  if (first === undefined || added === undefined) throw new Error("expected three members");
  // The second member stays down, and must not keep the others from becoming ready.
  await first.start({ PTM_PEERS_FILE: await network.writePeers(2, "stale.json") });
  await added.start();
  const readiness = async ({ clientUrl }: PtmProcess) => {
    const response = await fetch(`${clientUrl}/readyz`);
    return `${response.status} ${await response.text()}`;
  };
  await expect.poll(() => readiness(added), { timeout: 10_000 }).toMatch(/^503 .*do not list this one yet: 0\b/);
  await expect.poll(() => readiness(first), { timeout: 10_000 }).toMatch(/^200/);

  await network.writePeers(3, "stale.json");
  await expect.poll(() => readiness(added), { timeout: 10_000 }).toMatch(/^200/);
  expect((await send(first, Buffer.from("payload"), 2)).status).toBe(200);
  expect((await send(added, Buffer.from("payload"), 0)).status).toBe(200);
});

test("acknowledged payloads survive SIGKILL of all members, and SIGTERM exits with code 0", async () => {
  network = await PtmNetwork.create(2, "constellation");
  const [first, second] = network.members;
  if (first === undefined || second === undefined) throw new Error("expected two members");
  const acknowledged = new Map<string, Buffer>();
  const senders = Array.from({ length: 8 }, async () => {
    for (;;) {
      const payload = randomBytes(2_000);
      const sent = await send(first, payload, 1).catch(() => undefined);
      if (sent?.status !== 200) return;
      acknowledged.set(sent.body.toString(), payload);
      if (acknowledged.size === 20) {
        await Promise.all([first.end("SIGKILL"), second.end("SIGKILL")]);
      }
    }
  });
  await Promise.all(senders);
  await writeFile(join(second.dataDir, "payloads", "00.part"), "half");
  await Promise.all([first.start(), second.start()]);
  expect(acknowledged.size).toBeGreaterThanOrEqual(20);
  for (const [hash, payload] of acknowledged) {
    expect((await receive(first, hash)).body).toEqual(payload);
    expect((await receive(second, hash)).body).toEqual(payload);
  }
  expect((await readdir(join(second.dataDir, "payloads"))).filter((name) => name.endsWith(".part"))).toEqual([]);
  expect(await first.end("SIGTERM")).toBe(0);
});

test("rejects pushes from non-members and forged pushes, and stores a replayed push only once", async () => {
  network = await PtmNetwork.create(2, "constellation");
  const url = `http://127.0.0.1:${network.peerPorts[1]}/v1/push`;
  const push = async (envelope: unknown) => {
    const response = await fetch(url, { method: "POST", body: JSON.stringify(envelope) });
    return { status: response.status, text: await response.text() };
  };
  const sender = memberKeys(groupKey, 0);
  const outsider = memberKeys("99".repeat(32), 0);
  const sealed = payloadFor(seal(Buffer.from("payload"), sender, [keyOf(1)]), keyOf(1));

  const genuine = sealEnvelope("push", sealed, sender, keyOf(1));
  const accepted = await push(genuine);
  expect(accepted.status, accepted.text).toBe(200);
  expect(openEnvelope("stored", JSON.parse(accepted.text), sender)).toMatchObject({ stored: hashOf(sealed) });
  expect((await push(genuine)).status).toBe(200);

  const foreign = sealEnvelope("push", sealed, outsider, keyOf(1));
  expect(await push(foreign)).toMatchObject({ status: 401, text: expect.stringContaining("no member has") });
  const forged = { ...foreign, from: keyOf(0) };
  expect(await push(forged)).toMatchObject({ status: 401, text: expect.stringContaining("not by the holder") });
  const wrongType = sealEnvelope("stored", sealed, sender, keyOf(1));
  expect(await push(wrongType)).toMatchObject({ status: 401, text: expect.stringContaining("where a push") });
  const wrongSender = { ...sealed, sender: keyOf(1) };
  expect((await push(sealEnvelope("push", wrongSender, sender, keyOf(1)))).status).toBe(401);
  expect(await readdir(join(network.member(1).dataDir, "payloads"))).toHaveLength(1);
});

test.each([
  [{ PTM_NODE_ADDR: "127.0.0.1:0" }, "unix socket only"],
  [{ PTM_MODE: "other" }, "PTM_MODE"],
  [{ PTM_POD_NAME: "node-7" }, "member 7 is not listed"],
  [{ PTM_GROUP_KEY_FILE: "/dev/null" }, "64 hex digits"],
])("rejects the invalid configuration %o", async (environment, problem) => {
  network = await PtmNetwork.create(1, "constellation", false);
  const merged = { ...network.member(0).environment, ...environment };
  await expect(readConfig(merged)).rejects.toThrow(problem);
});

test("reports the cause and exits with code 3 if startup fails", async () => {
  network = await PtmNetwork.create(1, "constellation", false);
  await expect(network.member(0).start({ PTM_POD_NAME: "node-7" })).rejects.toThrow("member 7 is not listed");
  expect(await network.member(0).end("SIGKILL")).toBe(3);
});
