import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { contentTag } from "../../../images/archives.ts";
import { writeContexts } from "../../../images/contexts.ts";
import { assembledImage } from "../../../schema/images/assembled-image.ts";
import { hostArchitecture } from "../../../toolchain/architecture.ts";
import { statuses } from "../../support/architecture-checks.ts";
import { orrery } from "../../support/cli.ts";
import { stubDocker } from "../../support/stubs/stub-docker.ts";

const host = hostArchitecture();
const other = host === "amd64" ? "arm64" : "amd64";

test("`images push --platform` uses an architecture-specific tag, from which the preflight check detects the architecture", async () => {
  const { read } = await stubDocker();
  const pushed = await orrery(["images", "push", "registry.example/team", "kv", "--platform", `linux/${other}`]);
  expect(pushed, pushed.stderr).toMatchObject({ code: 0 });
  const tag = await contentTag("kv", other);
  expect(tag).not.toBe(await contentTag("kv"));
  expect(await read("calls")).toEqual(
    expect.arrayContaining([
      expect.stringContaining(`--platform linux/${other} --tag orrery.dev/kv:${tag}`),
      `push registry.example/team/kv:${tag}`,
    ]),
  );
  const reference = /^kv=(\S+)$/m.exec(pushed.stdout)?.[1] ?? "";
  expect(await statuses(reference, [host])).toEqual(["fail"]);
  expect(await statuses(reference, [other])).toEqual([]);
}, 60_000);

test("resolves conda packages for the target platform, and records the target architecture in the list of build contexts", async () => {
  const { bin, folder, home } = await stubDocker();
  const log = join(folder, "micromamba.log");
  await writeFile(join(bin, "micromamba"), `#!/bin/sh\necho "$CONDA_OVERRIDE_GLIBC $*" > '${log}'\n`, { mode: 0o755 });
  const names = [assembledImage({ conda: ["etcd=3.4.16"] })];
  const list = await writeContexts(names, join(folder, "contexts"), { home, architecture: "arm64" });
  expect(await readFile(log, "utf8")).toMatch(/^2\.36 create .*--platform linux-aarch64 /);
  expect(list).toMatchObject([{ arch: "arm64", compiles: false }]);
});
