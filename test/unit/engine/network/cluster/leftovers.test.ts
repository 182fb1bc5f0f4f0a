import { mkdir, mkdtemp, rm, utimes, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { gzipSync } from "node:zlib";
import { expect, onTestFinished, test } from "vitest";
import { classifyNetwork, type NetworkFacts } from "../../../../../engine/network/cluster/leftovers.ts";
import { stackRecords } from "../../../../../engine/network/pulumi/known-namespaces.ts";

// These tests cover which networks `orrery gc` selects. test/e2e/error-recovery.test.ts covers the deletion.
const now = new Date("2026-12-24T12:00:00Z");
const at = (time: string) => new Date(`2026-12-24T${time}Z`);
const idle = { newest: undefined, inProgress: false };
const untracked: NetworkFacts = { expires: undefined, records: [{ lastKnown: at("10:00") }], volumes: 0, runs: idle };
const expired: NetworkFacts = { expires: "2026-12-24T11:59:00.000Z", records: [undefined], volumes: 0, runs: idle };

test.each<[string, NetworkFacts]>([
  ["its TTL has expired, even if no local stack created it", expired],
  ["its TTL has expired, even if a local stack tracks it", { ...expired, records: ["deployed"] }],
  ["the stack that created it no longer tracks it", untracked],
  [
    "its last run started before its stack stopped tracking it",
    { ...untracked, runs: { newest: at("09:00"), inProgress: false } },
  ],
])("gc deletes a network if %s", (_, facts) => {
  expect(classifyNetwork(facts, false, now)).toEqual({ why: expect.any(String) });
});

test.each<[string, NetworkFacts, string | undefined]>([
  ["a stack tracks it", { ...untracked, records: ["deployed"] }, undefined],
  [
    "a stack tracks one of its namespaces",
    { ...untracked, records: [{ lastKnown: at("10:00") }, "deployed"] },
    undefined,
  ],
  ["its TTL has not expired", { ...expired, expires: "2026-12-24T12:01:00.000Z" }, undefined],
  ["its expiry time cannot be parsed", { ...expired, expires: "soon" }, undefined],
  ["no local stack has a record of it", { ...untracked, records: [undefined] }, "it may belong to another user"],
  [
    "one of its namespaces is unknown",
    { ...untracked, records: [{ lastKnown: at("10:00") }, undefined] },
    "it may belong to another user",
  ],
  ["it has volumes", { ...expired, volumes: 1 }, "it has volumes; pass --volumes to delete them too"],
  ["a run is in progress", { ...expired, runs: { newest: at("11:00"), inProgress: true } }, "a run is in progress"],
  [
    "a stack that moved to another backend still uses it",
    { ...untracked, runs: { newest: at("11:00"), inProgress: false } },
    "a stack on another machine has used it since then",
  ],
])("gc keeps a network if %s", (_, facts, reason) => {
  const classification = classifyNetwork(facts, false, now);
  expect(classification?.stays).toBe(reason);
  if (reason === undefined) expect(classification).toBeUndefined();
});

test("gc deletes a network with volumes if --volumes is set, unless a run is in progress", () => {
  expect(classifyNetwork({ ...expired, volumes: 2 }, true, now)).not.toHaveProperty("stays");
  expect(
    classifyNetwork({ ...expired, volumes: 2, runs: { newest: now, inProgress: true } }, true, now),
  ).toHaveProperty("stays");
});

/** Creates a file backend with these state files, all last modified at 10:00. */
async function backendWith(files: Readonly<Record<string, string | Buffer>>): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), "orrery-backend-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  for (const [name, content] of Object.entries(files)) {
    const file = join(folder, ".pulumi", name);
    await mkdir(dirname(file), { recursive: true });
    await writeFile(file, content);
    await utimes(file, at("10:00"), at("10:00"));
  }
  return `file://${folder}`;
}

test("stackRecords searches the Pulumi state files for the namespaces that stacks own now or owned earlier", async () => {
  const backend = await backendWith({
    "stacks/orrery/kv-local.json": '{"uid":"current"}',
    "stacks/other/own.json.gz": gzipSync('{"uid":"compressed"}'),
    "stacks/orrery/killed-local.json": "",
    "stacks/orrery/killed-local.json.bak": '{"uid":"emptied"}',
    "stacks/orrery/removed-local.json.bak": '{"uid":"removed"}',
    "backups/orrery/kv-local/kv-local.1.json": '{"uid":["current","replaced"]}',
    "history/orrery/kv-local/kv-local-1.checkpoint.json": '{"uid":"compressed"}',
  });
  const uids = ["current", "compressed", "emptied", "removed", "replaced", "unknown"];
  expect(Object.fromEntries(await stackRecords(backend, uids))).toEqual({
    current: "deployed",
    compressed: "deployed",
    emptied: "deployed",
    removed: { lastKnown: at("10:00") },
    replaced: { lastKnown: at("10:00") },
  });
  expect(await stackRecords("s3://stacks", uids)).toEqual(new Map());
});
