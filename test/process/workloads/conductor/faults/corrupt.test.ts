import { mkdir, mkdtemp, readFile, rm, utimes, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { run } from "../../../../../toolchain/exec.ts";
import type { MutableEvidence } from "../../../../../workloads/conductor/faults/context.ts";
import { corruptFault, damageScript, parseDamageOutput } from "../../../../../workloads/conductor/faults/corrupt.ts";

/** Runs a test only on Linux, because the damage script reads /proc. */
const onLinux = test.skipIf(process.platform !== "linux");

const data = Buffer.alloc(1_000, "x");
const preallocated = Buffer.concat([data, Buffer.alloc(600_000)]);

/** Runs the damage script on a volume with three files. From oldest to newest: a table, a log and a log of zeros. */
async function damage(overrides: Partial<Parameters<typeof damageScript>[0]>) {
  const volume = await mkdtemp(join(tmpdir(), "orrery's volume "));
  onTestFinished(() => rm(volume, { recursive: true }));
  await mkdir(join(volume, "log"));
  const files = Object.entries({ "table.db": data, "log/1.wal": preallocated, "log/2.wal": Buffer.alloc(5_000) });
  for (const [age, [name, bytes]] of files.entries()) {
    await writeFile(join(volume, name), bytes);
    await utimes(join(volume, name), 1_000 + age, 1_000 + age);
  }
  const script = damageScript({ damage: "flip", file: "*", fromEnd: 64, ...overrides }, [volume]);
  const proof = parseDamageOutput(await run("sh", ["-c", script, "sh", String(process.pid)]));
  const read = (name: string) => readFile(join(volume, name));
  return {
    proof: proof && { ...proof, path: proof.path.replace(volume, "") },
    table: await read("table.db"),
    log: await read("log/1.wal"),
  };
}

onLinux("flips one bit in the newest data and leaves preallocated space unchanged", async () => {
  const { proof, log, table } = await damage({});
  expect(proof).toEqual({ path: "/log/1.wal", offset: 936, before: 120, after: 121 });
  expect(log.equals(Buffer.from(preallocated).fill("y", 936, 937))).toBe(true);
  expect(table).toEqual(data);
});

onLinux.each([
  [100, 900],
  [5_000, 0],
])("truncating %i bytes leaves %i bytes of the file that matches the pattern", async (fromEnd, remainingBytes) => {
  const { proof, table, log } = await damage({ damage: "truncate", file: "*.db", fromEnd });
  expect(proof).toEqual({ path: "/table.db", offset: remainingBytes, before: 1_000, after: remainingBytes });
  expect([table.length, log.length]).toEqual([remainingBytes, preallocated.length]);
});

onLinux("never executes the file pattern as a command, and reports no damage if no file matches", async () => {
  const { proof, table } = await damage({ file: "'; echo damaged 1 2 3 /x; '$(echo table.db)" });
  expect([proof, table]).toEqual([undefined, data]);
});

test("does not count the fault as applied if the member crashed but no file changed", () => {
  const killed = { goneAtMs: 1, replacementUid: "new", crashed: true } as MutableEvidence["members"][number];
  const proofs = [undefined, 7, 6].map((after) => after && { damaged: { path: "/a", offset: 0, before: 7, after } });
  expect(proofs.map((proof) => corruptFault.hit({ ...killed, ...(proof || {}) }))).toEqual([false, false, true]);
});
