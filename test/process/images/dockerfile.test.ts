import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { buildDockerfile } from "../../../images/dockerfile.ts";
import { EnvironmentError } from "../../../schema/errors.ts";
import { temporaryFolder, writeProgram } from "../../support/toolchain.ts";

/** Builds with a stub buildah, whose script runs in `folder`. */
async function build(folder: string, script: string, signal?: AbortSignal): Promise<void> {
  const buildah = join(folder, "buildah");
  await writeProgram(buildah, `cd '${folder}'\n${script}`);
  const dockerfile = { file: "node/Dockerfile", folder: "node", tag: "node" };
  await buildDockerfile(dockerfile, { buildah, storage: [], runc: async () => "/tools/runc", signal });
}

test.each([
  ["a system-installed buildah uses chroot isolation", "", /--isolation chroot --file/],
  ["a buildah with bundled libraries uses runc", "export LD_LIBRARY_PATH=/x", /--runtime \/tools\/runc --network host/],
])("%s", async (_, setting, args) => {
  const folder = await temporaryFolder();
  await build(folder, `${setting}\necho "$@" > args`);
  expect(await readFile(join(folder, "args"), "utf8")).toMatch(args);
});

test("an unreachable base image is reported once, with the Dockerfile's path", async () => {
  const script = `echo 'level=warning msg="Failed, retrying in 2s ... (1/3). Error: connection refused"' >&2
    echo 'Error: creating build container: connection refused' >&2; exit 125`;
  const error = await build(await temporaryFolder(), script).catch((reason: unknown) => reason);
  expect(error).toBeInstanceOf(EnvironmentError);
  expect(error).toMatchObject({
    what: "node/Dockerfile could not be built:\n    Error: creating build container: connection refused",
    fix: expect.stringContaining("FROM"),
  });
});

test("an interrupt sends buildah SIGTERM and waits for it to clean up", async () => {
  const folder = await temporaryFolder();
  const interrupt = new AbortController();
  const script = "trap 'touch stopped; exit 1' TERM; touch started; while :; do sleep 0.1; done";
  const built = build(folder, script, interrupt.signal);
  await vi.waitUntil(() => existsSync(join(folder, "started")), { timeout: 10_000 });
  interrupt.abort(new Error("interrupted"));
  await expect(built).rejects.toThrow("interrupted");
  expect(existsSync(join(folder, "stopped"))).toBe(true);
});
