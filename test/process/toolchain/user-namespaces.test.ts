import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { buildImages } from "../../../images/build.ts";
import { doctor } from "../../../toolchain/doctor.ts";
import { fakeTool } from "../../support/stubs/fake-tool.ts";
import { temporaryFolder, temporaryHome } from "../../support/toolchain.ts";

/** The output of `unshare` on Ubuntu 24.04 for a program without an AppArmor profile. */
const permissionDenied = {
  code: 1,
  stdout: "",
  stderr: "unshare: write failed /proc/self/uid_map: Operation not permitted\n",
};

test.skipIf(process.platform !== "linux")(
  "if the user cannot create user namespaces, `orrery doctor` warns, and an image build fails and suggests a fix",
  async () => {
    const folder = await temporaryFolder();
    await fakeTool(folder, "unshare", [{ pattern: "*", answers: [permissionDenied] }]);
    vi.stubEnv("PATH", `${folder}:${process.env.PATH}`);
    vi.spyOn(process, "getuid").mockReturnValue(1000);
    onTestFinished(() => {
      vi.unstubAllEnvs();
      vi.restoreAllMocks();
    });
    const home = await temporaryHome();
    const check = (await doctor(home, { target: "context" })).find(({ name }) => name === "user namespaces");
    expect(check).toMatchObject({ status: "warn", found: expect.stringContaining("Operation not permitted") });
    const build = buildImages(home, { path: (program) => join(folder, program) }, ["shell"]);
    await expect(build).rejects.toThrow(/Operation not permitted.*\n.*apparmor_restrict_unprivileged_userns/);
  },
);
