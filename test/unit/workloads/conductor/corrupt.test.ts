import { mkdir, mkdtemp, readFile, rm, utimes, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { run } from "../../../../toolchain/exec.ts";
import type { MutableEvidence } from "../../../../workloads/conductor/faults/context.ts";
import { corruptFault, damageScript, parseDamageOutput } from "../../../../workloads/conductor/faults/corrupt.ts";

/** The script reads /proc. */
const onLinux = test.skipIf(process.platform !== "linux");

const data = Buffer.alloc(1_000, "x");
const preallocated = Buffer.concat([data, Buffer.alloc(600_000)]);

/** Damages a volume of this process. Its files, from the oldest to the newest, are a table, a log, and a log without data. */
async function damage(wanted: Partial<Parameters<typeof damageScript>[0]>) {
  const volume = await mkdtemp(join(tmpdir(), "orrery's volume "));
  onTestFinished(() => rm(volume, { recursive: true }));
  await mkdir(join(volume, "log"));
  const files = Object.entries({ "table.db": data, "log/1.wal": preallocated, "log/2.wal": Buffer.alloc(5_000) });
  for (const [age, [name, bytes]] of files.entries()) {
    await writeFile(join(volume, name), bytes);
    await utimes(join(volume, name), 1_000 + age, 1_000 + age);
  }
  const script = damageScript({ damage: "flip", file: "*", fromEnd: 64, ...wanted }, [volume]);
  const proof = parseDamageOutput(await run("sh", ["-c", script, "sh", String(process.pid)]));
  const read = (name: string) => readFile(join(volume, name));
  return {
    proof: proof && { ...proof, path: proof.path.replace(volume, "") },
    table: await read("table.db"),
    log: await read("log/1.wal"),
  };
}

onLinux("a flip changes one bit in the newest data, and none in preallocated space", async () => {
  const { proof, log, table } = await damage({});
  expect(proof).toEqual({ path: "/log/1.wal", offset: 936, before: 120, after: 121 });
  expect(log.equals(Buffer.from(preallocated).fill("y", 936, 937))).toBe(true);
  expect(table).toEqual(data);
});

onLinux.each([
  [100, 900],
  [5_000, 0],
])("a cut of %i bytes leaves %i bytes of the file that the pattern selects", async (fromEnd, left) => {
  const { proof, table, log } = await damage({ damage: "truncate", file: "*.db", fromEnd });
  expect(proof).toEqual({ path: "/table.db", offset: left, before: 1_000, after: left });
  expect([table.length, log.length]).toEqual([left, preallocated.length]);
});

onLinux("a pattern is never run as a command, and without a match there is no proof", async () => {
  const { proof, table } = await damage({ file: "'; echo damaged 1 2 3 /x; '$(echo table.db)" });
  expect([proof, table]).toEqual([undefined, data]);
});

test("a crash without a changed file does not count", () => {
  const killed = { goneAtMs: 1, replacementUid: "new", crashed: true } as MutableEvidence["members"][number];
  const proofs = [undefined, 7, 6].map((after) => after && { damaged: { path: "/a", offset: 0, before: 7, after } });
  expect(proofs.map((proof) => corruptFault.hit({ ...killed, ...(proof || {}) }))).toEqual([false, false, true]);
});
