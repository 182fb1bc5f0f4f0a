import { existsSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { doctor } from "../../../toolchain/doctor.ts";
import { clusterTools } from "../../../toolchain/toolchain.ts";
import { temporaryFolder, temporaryHome } from "../../support/toolchain.ts";

test("every check reports the found and required values, and every check that is not ok suggests a fix", async () => {
  const home = await temporaryHome();
  const checks = await doctor(home, { target: "local" });
  for (const check of checks) {
    expect(check.found, check.name).not.toBe("");
    expect(check.needed, check.name).not.toBe("");
    expect(check.fix === "", check.name).toBe(check.status === "ok");
  }
  const names = checks.map((check) => check.name);
  expect(names).toEqual(expect.arrayContaining(["node", "disk", "memory", "cpu", "go", "kubernetes plugin"]));
  if (process.platform === "linux") expect(names).toEqual(expect.arrayContaining([...clusterTools, "cgroups", "apt"]));
  expect(new Set(names).size).toBe(names.length);
  expect(existsSync(home.root)).toBe(false);
});

test("with an empty PATH, the check of a tool that must be built fails, and the check of Go gives a warning", async () => {
  const empty = join(await temporaryFolder(), "empty");
  const checks = await doctor(await temporaryHome(), { target: "local", environment: { PATH: empty, HOME: empty } });
  const status = (name: string) => checks.find((check) => check.name === name)?.status;
  expect(status("pause")).toBe("fail");
  expect(status("go")).toBe("warn");
});

test("does not check for kernel features or a container runtime if the target is an existing cluster", async () => {
  const checks = await doctor(await temporaryHome(), { target: "context" });
  const names = checks.map((check) => check.name);
  expect(names).toContain("pulumi");
  expect(names).not.toContain("containerd");
  expect(names).not.toContain("cgroups");
});

test("suggests a Debian or Ubuntu machine instead of a package if images cannot be built on this system", async () => {
  const path = process.env.PATH;
  process.env.PATH = join(await temporaryFolder(), "empty");
  try {
    const checks = await doctor(await temporaryHome(), { target: "local", environment: {} });
    const findCheck = (name: string) => checks.find((check) => check.name === name);
    for (const name of ["apt", "busybox"]) {
      expect(findCheck(name)).toMatchObject({ status: "fail", fix: expect.stringContaining("Debian or Ubuntu") });
      expect(findCheck(name)?.fix).not.toContain("dnf install");
    }
  } finally {
    process.env.PATH = path;
  }
});
