import { mkdir, mkdtemp, rm, utimes, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { gzipSync } from "node:zlib";
import { expect, onTestFinished, test } from "vitest";
import { classifyNetwork, type NetworkFacts } from "../../../cli/cluster/leftovers.ts";
import { stackRecords } from "../../../cli/pulumi/known-namespaces.ts";

/** Decisions of `orrery gc`. test/e2e/error-recovery.test.ts has the deletion itself. */
const now = new Date("2026-12-24T12:00:00Z");
const at = (time: string) => new Date(`2026-12-24T${time}Z`);
const idle = { newest: undefined, inProgress: false };
const forgotten: NetworkFacts = { expires: undefined, records: [{ lastKnown: at("10:00") }], volumes: 0, runs: idle };
const over: NetworkFacts = { expires: "2026-12-24T11:59:00.000Z", records: [undefined], volumes: 0, runs: idle };

test.each<[string, NetworkFacts]>([
  ["whose time is over, whoever made it", over],
  ["whose time is over, though its stack is here", { ...over, records: ["deployed"] }],
  ["that a stack made and has forgotten", forgotten],
  ["whose last run was the forgetful stack's own", { ...forgotten, runs: { newest: at("09:00"), inProgress: false } }],
])("a network can go %s", (_, facts) => {
  expect(classifyNetwork(facts, false, now)).toEqual({ why: expect.any(String) });
});

test.each<[string, NetworkFacts, string | undefined]>([
  ["a stack has it", { ...forgotten, records: ["deployed"] }, undefined],
  [
    "one of its namespaces is a stack's",
    { ...forgotten, records: [{ lastKnown: at("10:00") }, "deployed"] },
    undefined,
  ],
  ["its time is not over", { ...over, expires: "2026-12-24T12:01:00.000Z" }, undefined],
  ["its time cannot be read", { ...over, expires: "soon" }, undefined],
  ["no stack here knows it", { ...forgotten, records: [undefined] }, "it may belong to another user"],
  [
    "one of its namespaces is unknown",
    { ...forgotten, records: [{ lastKnown: at("10:00") }, undefined] },
    "it may belong to another user",
  ],
  ["it has volumes", { ...over, volumes: 1 }, "it has volumes; pass --volumes to delete them too"],
  ["a run is in progress", { ...over, runs: { newest: at("11:00"), inProgress: true } }, "a run is in progress"],
  [
    "a stack that was moved to another backend goes on with it",
    { ...forgotten, runs: { newest: at("11:00"), inProgress: false } },
    "a stack on another machine has used it since then",
  ],
])("a network stays when %s", (_, facts, reason) => {
  const judged = classifyNetwork(facts, false, now);
  expect(judged?.stays).toBe(reason);
  if (reason === undefined) expect(judged).toBeUndefined();
});

test("volumes go when that is asked for, but not under a run", () => {
  expect(classifyNetwork({ ...over, volumes: 2 }, true, now)).not.toHaveProperty("stays");
  expect(classifyNetwork({ ...over, volumes: 2, runs: { newest: now, inProgress: true } }, true, now)).toHaveProperty(
    "stays",
  );
});

/** A backend's folder with files of states, all written at ten. */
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

test("a backend's files tell which namespaces its stacks have, and which they had", async () => {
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
