import { createHash } from "node:crypto";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { CID } from "multiformats/cid";
import * as digest from "multiformats/hashes/digest";
import { expect, test } from "vitest";
import { checkServer } from "../../../../workloads/dht/conformance.ts";

/** Maps each possible defect of a server to the one conformance rule that it violates. */
const defects = {
  unready: "GET /readiness",
  "no readiness probe": "GET /readyz",
  "no liveness probe": "GET /healthz",
  "no peer id": "GET /peer",
  "wrong hash": "returns its CID",
  "rejects byte arrays": "list of numbers",
  "new CID each time": "under the same CID",
  "accepts malformed JSON": "non-JSON",
  "no error for a missing record": "`not found`",
  "accepts invalid CIDs": "invalid CID",
  "accepts an empty body": "empty body",
  "accepts any method": "Other methods",
} as const;
type Defect = keyof typeof defects;

/** Starts a stub DHT server that follows every rule except the one that `defect` violates. */
async function serve(defect: Defect | undefined) {
  const has = (candidate: Defect) => defect === candidate;
  let calls = 0;
  const server = createServer(async (request, response) => {
    const end = (status: number, body: object = {}) => response.writeHead(status).end(JSON.stringify(body));
    const measured = (fields: object) => end(200, { Duration: 5, Error: "", RoutingTableSize: 3, ...fields });
    const body = await text(request);
    const { method, url = "" } = request;
    if (url === "/readiness") return end(has("unready") ? 503 : 200);
    if (url === "/readyz") return end(has("no readiness probe") ? 404 : 200);
    if (url === "/healthz") return end(has("no liveness probe") ? 404 : 200);
    if (url === "/peer") return end(200, has("no peer id") ? {} : { id: "12D3" });
    if (method !== "POST" && !has("accepts any method")) return end(405);
    if (method !== "POST") return end(200);
    if (url === "/provide") {
      let content: string | number[];
      try {
        content = JSON.parse(body).Content;
      } catch {
        return has("accepts malformed JSON") ? measured({ CID: "" }) : end(400);
      }
      if (typeof content !== "string" && has("rejects byte arrays")) return end(400);
      const bytes = typeof content === "string" ? Buffer.from(content, "base64") : Buffer.from(content);
      calls += 1;
      const salt = has("wrong hash") ? "x" : has("new CID each time") && bytes.length === 64 ? String(calls) : "";
      const hash = createHash("sha256").update(bytes).update(salt).digest();
      return measured({ CID: CID.createV1(0x55, digest.create(0x12, hash)).toString() });
    }
    if (url.endsWith("nonsense") && !has("accepts invalid CIDs")) return end(400);
    if (body === "" && !has("accepts an empty body")) return end(400);
    return measured({ Error: has("no error for a missing record") ? "" : "not found" });
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, stop: () => server.close() };
}

const violatedRules = async (defect?: Defect) => {
  const { url, stop } = await serve(defect);
  const findings = await checkServer(url);
  stop();
  return findings.filter(({ problem }) => problem !== undefined).map(({ rule }) => rule);
};

test("a server that follows every rule passes", async () => {
  expect(await violatedRules()).toEqual([]);
});

test.each(Object.entries(defects) as [Defect, string][])(
  "a server with the defect '%s' violates exactly one rule",
  async (defect, rule) => {
    expect(await violatedRules(defect)).toEqual([expect.stringContaining(rule)]);
  },
);

test("an unreachable server violates every rule", async () => {
  const findings = await checkServer("http://127.0.0.1:1");
  expect(findings.every(({ problem }) => problem !== undefined)).toBe(true);
});
