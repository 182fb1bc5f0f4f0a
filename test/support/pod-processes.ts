import { glob, readFile } from "node:fs/promises";
import { dirname } from "node:path";

/** Returns the /proc folders of the processes that run in a pod of the local cluster. */
export async function podProcesses(uid: string): Promise<string[]> {
  const folders: string[] = [];
  for await (const file of glob("/proc/[0-9]*/cgroup")) {
    const groups = await readFile(file, "utf8").catch(() => ""); // A process can exit during the scan.
    if (groups.includes(uid)) folders.push(dirname(file));
  }
  return folders;
}
