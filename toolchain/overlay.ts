import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { exec } from "./exec.ts";

/**
 * Returns true if the file system of `folder` supports a writable overlay. The test runs in a temporary mount
 * namespace.
 */
export async function supportsOverlay(folder: string): Promise<boolean> {
  await mkdir(folder, { recursive: true });
  // The name is unique because another command may run this test concurrently.
  const probe = await mkdtemp(join(folder, "overlay-probe-"));
  const at = (name: string) => join(probe, name);
  for (const name of ["lower", "upper", "work", "merged"]) await mkdir(at(name), { recursive: true });
  await writeFile(at("lower/file"), "lower");
  const script =
    'cd "$0" && mount -t overlay -o lowerdir=lower,upperdir=upper,workdir=work probe merged && rm merged/file';
  const tried = await exec("unshare", ["--mount", "--propagation", "private", "/bin/sh", "-c", script, probe]);
  await rm(probe, { recursive: true, force: true });
  return tried.code === 0;
}
