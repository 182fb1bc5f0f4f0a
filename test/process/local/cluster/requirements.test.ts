import { mkdtemp, rm, symlink } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { requireCapableMachine } from "../../../../local/cluster/requirements.ts";
import { findOnPath } from "../../../../toolchain/find-program.ts";
import { tools } from "../../../../toolchain/versions.ts";
import { fakeTool } from "../../../support/stubs/fake-tool.ts";

const found = await findOnPath({ ...tools["util-linux"], programs: ["unshare"] }, process.env);
const unshare = process.getuid?.() === 0 ? found.programs?.unshare : undefined;

test.skipIf(unshare === undefined)(
  "reports a missing iproute2 package instead of a missing kernel feature",
  async () => {
    const folder = await mkdtemp(join(tmpdir(), "orrery-requirements-"));
    onTestFinished(() => rm(folder, { recursive: true, force: true }));
    await symlink(unshare ?? "", join(folder, "unshare"));
    vi.stubEnv("PATH", folder);
    onTestFinished(() => void vi.unstubAllEnvs());
    await expect(requireCapableMachine()).rejects.toThrow(/ip is not on PATH.*apt-get install iproute2/s);
  },
);

test.skipIf(process.getuid?.() !== 0)("reports missing privileges even if a cluster is already running", async () => {
  const folder = await mkdtemp(join(tmpdir(), "orrery-requirements-"));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  await fakeTool(folder, "unshare", [
    { pattern: "*", answers: [{ code: 1, stdout: "", stderr: "unshare: unshare failed: Operation not permitted" }] },
  ]);
  vi.stubEnv("PATH", `${folder}:${process.env.PATH}`);
  onTestFinished(() => void vi.unstubAllEnvs());
  const check = requireCapableMachine(true);
  await expect(check).rejects.toThrow(/not allowed to create namespaces.*Operation not permitted.*\n.*privileged/);
});
