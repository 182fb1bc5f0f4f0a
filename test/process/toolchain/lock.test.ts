import { spawn } from "node:child_process";
import { existsSync } from "node:fs";
import { mkdir, readdir, readFile, stat, utimes, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { expect, onTestFinished, test, vi } from "vitest";
import { exec } from "../../../toolchain/exec.ts";
import { withLock } from "../../../toolchain/lock.ts";
import { temporaryFolder } from "../../support/toolchain.ts";

const lockModule = fileURLToPath(new URL("../../../toolchain/lock.ts", import.meta.url));

/** Returns a program that increments the number in a file `times` times. Without the lock, updates would be lost. */
const counter = (lock: string, file: string, times: number) => `
import { readFileSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { withLock } from ${JSON.stringify(lockModule)};
for (let i = 0; i < ${times}; i++) {
  await withLock(${JSON.stringify(lock)}, async () => {
    const before = Number(readFileSync(${JSON.stringify(file)}, "utf8"));
    await sleep(5);
    writeFileSync(${JSON.stringify(file)}, String(before + 1));
  });
}`;

test("provides mutual exclusion between processes", async () => {
  const folder = await temporaryFolder();
  const lock = join(folder, "locks", "tool");
  const file = join(folder, "count");
  await writeFile(file, "0");
  const code = counter(lock, file, 10);
  const results = await Promise.all(
    [1, 2, 3].map(() => exec(process.execPath, ["--input-type=module-typescript", "--eval", code])),
  );
  expect(results.map((result) => result.stderr.replace(/.*Warning.*\n?/g, ""))).toEqual(["", "", ""]);
  expect(await readFile(file, "utf8")).toBe("30");
  expect(await readdir(join(folder, "locks"))).toEqual([]);
}, 30_000);

test("takes over the lock of a killed process, and still admits only one holder at a time", async () => {
  const folder = await temporaryFolder();
  const lock = join(folder, "tool");
  const code = `
    import { withLock } from ${JSON.stringify(lockModule)};
    await withLock(${JSON.stringify(lock)}, () => { console.log("held"); return new Promise(() => setInterval(() => {}, 1000)); });`;
  const child = spawn(process.execPath, ["--input-type=module-typescript", "--eval", code], { stdio: "pipe" });
  await new Promise((resolve) => child.stdout.once("data", resolve));
  const exited = new Promise((resolve) => child.once("exit", resolve));
  child.kill("SIGKILL");
  await exited;
  expect(existsSync(lock)).toBe(true);
  let holders = 0;
  let maxHolders = 0;
  const enter = () =>
    withLock(lock, async () => {
      maxHolders = Math.max(maxHolders, ++holders);
      await sleep(5);
      holders--;
    });
  await Promise.all(Array.from({ length: 8 }, enter));
  expect(maxHolders).toBe(1);
  expect(existsSync(lock)).toBe(false);
}, 30_000);

test("stops waiting when the signal aborts, and does not call onWait if the holder is in the same process", async () => {
  const lock = join(await temporaryFolder(), "tool");
  const reportedHolders: string[] = [];
  await withLock(lock, async () => {
    const signal = AbortSignal.timeout(250);
    const second = withLock(lock, async () => {}, { signal, onWait: (holder) => reportedHolders.push(holder) });
    await expect(second).rejects.toThrow();
  });
  expect(reportedHolders).toEqual([]);
});

test("releases the lock if the callback throws", async () => {
  const lock = join(await temporaryFolder(), "tool");
  const failing = withLock(lock, () => Promise.reject(new Error("body")));
  await expect(failing).rejects.toThrow("body");
  await expect(withLock(lock, async () => "free")).resolves.toBe("free");
});

test("takes over a lock from another host after its holder has not refreshed it for minutes", async () => {
  const lock = join(await temporaryFolder(), "tool");
  const owner = join(lock, "owner.json");
  await mkdir(lock);
  await writeFile(owner, JSON.stringify({ token: "theirs", pid: 1, started: "boot/1", host: "killed-container" }));
  const reportedHolders: string[] = [];
  const early = withLock(lock, async () => {}, {
    signal: AbortSignal.timeout(250),
    onWait: (holder) => reportedHolders.push(holder),
  });
  await expect(early).rejects.toThrow();
  expect(reportedHolders).toEqual([`process 1 on killed-container (lock ${lock})`]);
  const longAgo = new Date(Date.now() - 600_000);
  await utimes(owner, longAgo, longAgo);
  await expect(withLock(lock, async () => "taken over", { signal: AbortSignal.timeout(60_000) })).resolves.toBe(
    "taken over",
  );
  expect(existsSync(lock)).toBe(false);
});

test("refreshes the modification time of a held lock", async () => {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  onTestFinished(() => void vi.useRealTimers());
  const lock = join(await temporaryFolder(), "tool");
  await withLock(lock, async () => {
    const owner = join(lock, "owner.json");
    await utimes(owner, 0, 0);
    vi.advanceTimersByTime(10_000);
    await vi.waitFor(async () => expect((await stat(owner)).mtimeMs).toBeGreaterThan(0), { timeout: 60_000 });
  });
});

test("a lock that is acquired after a long wait has a fresh modification time, so that it does not look abandoned", async () => {
  const lock = join(await temporaryFolder(), "tool");
  let second = Promise.resolve(0);
  await withLock(lock, async () => {
    second = withLock(lock, async () => (await stat(join(lock, "owner.json"))).mtimeMs);
    const findPendingLock = async () => (await readdir(dirname(lock))).find((name) => name.includes(".new-"));
    await vi.waitUntil(findPendingLock, { timeout: 60_000 });
    // Simulate a wait that started long ago.
    await utimes(join(dirname(lock), (await findPendingLock()) ?? "", "owner.json"), 0, 0).catch(() => {});
  });
  expect(await second).toBeGreaterThan(0);
});

test("does not release a lock that another host has taken over", async () => {
  const lock = join(await temporaryFolder(), "tool");
  const otherOwner = JSON.stringify({ token: "theirs", pid: 1, started: "boot/1", host: "another" });
  await withLock(lock, () => writeFile(join(lock, "owner.json"), otherOwner));
  expect(await readFile(join(lock, "owner.json"), "utf8")).toBe(otherOwner);
});
