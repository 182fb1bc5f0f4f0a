import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { holdScript } from "../../../../components/workload/holds.ts";

/**
 * Runs the init container's script, which delays the pod's start while the pod has a hold file. The file expires in
 * `seconds`. Returns the exit code and whether the script waited.
 */
async function runHoldScript(
  seconds: number | undefined,
  whileWaiting?: (file: string, signal: () => void) => unknown,
) {
  const folder = await mkdtemp(join(tmpdir(), "orrery-holds-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  const file = join(folder, "kv-1");
  await writeFile(join(folder, "kv-0"), "9999999999");
  if (seconds !== undefined) await writeFile(file, `${Math.floor(Date.now() / 1000) + seconds}`);
  const script = holdScript.replace("/bin/busybox ", "").replace("sleep 1", "echo waits; sleep 0.05");
  const child = spawn("sh", ["-c", script, folder], { env: { ...process.env, POD_NAME: "kv-1" } });
  let hasWaited = false;
  child.stdout.once("data", () => {
    hasWaited = true;
    void whileWaiting?.(file, () => child.kill("SIGTERM"));
  });
  const [code] = await once(child, "close");
  return { code, hasWaited };
}

test("the init container that delays a pod's start exits immediately if the pod's hold file is missing or has expired", async () => {
  expect(await runHoldScript(undefined)).toEqual({ code: 0, hasWaited: false });
  expect(await runHoldScript(-1)).toEqual({ code: 0, hasWaited: false });
});

test("the init container waits until it receives SIGTERM, or until the pod's hold file is removed or expires", async () => {
  const waited = { code: 0, hasWaited: true };
  expect(await runHoldScript(3_600, (_, signal) => signal())).toEqual(waited);
  expect(await runHoldScript(3_600, (file) => rm(file))).toEqual(waited);
  expect(await runHoldScript(3_600, (file) => writeFile(file, "1"))).toEqual(waited);
});
