import { mkdir, mkdtemp, readdir, readFile, readlink, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { postgresPart } from "../../../images/postgres.ts";
import { createMergedUsrLayout } from "../../../toolchain/install/packages.ts";

test.each([
  ["debian 12", ["postgresql-15", "libicu72", "libssl3"], undefined],
  ["debian 13", ["postgresql-17", "libicu76", "libssl3t64"], { "usr/lib/postgresql/15": "17" }],
  ["ubuntu 24.04", ["postgresql-16", "libicu74", "libssl3t64"], { "usr/lib/postgresql/15": "16" }],
  ["ubuntu 26.04", ["postgresql-18", "libicu78", "libxml2-16"], { "usr/lib/postgresql/15": "18" }],
])(
  "on %s, uses the distribution's PostgreSQL packages at the path that the build file expects",
  (name, packages, links) => {
    const part = postgresPart(name);
    expect(part).toMatchObject({ kind: "distribution", packages: expect.arrayContaining(packages) });
    expect("links" in part ? part.links : undefined).toEqual(links);
  },
);

test("creates the merged-/usr symbolic links for packages that install their files under /usr", async () => {
  const root = await mkdtemp(join(tmpdir(), "orrery-merged-"));
  onTestFinished(() => rm(root, { recursive: true, force: true }));
  for (const folder of ["usr/bin", "usr/lib64", "usr/share", "bin"])
    await mkdir(join(root, folder), { recursive: true });
  await writeFile(join(root, "usr/bin/busybox"), "busybox");
  await writeFile(join(root, "bin/static-sh"), "shell"); // Ubuntu's busybox-static has files in /bin and /usr/bin.
  await createMergedUsrLayout(root);
  expect(await readlink(join(root, "lib64"))).toBe("usr/lib64");
  expect(await readFile(join(root, "bin/busybox"), "utf8")).toBe("busybox");
  expect((await readdir(join(root, "usr/bin"))).sort()).toEqual(["busybox", "static-sh"]);
  expect((await readdir(root)).sort()).toEqual(["bin", "lib64", "usr"]);
});
