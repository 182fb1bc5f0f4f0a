import { readFile } from "node:fs/promises";
import { ifMissing } from "./files.ts";

/**
 * Returns the number of inotify instances that all of root's processes share, including those of Kubernetes nodes in
 * Docker. Returns undefined on systems other than Linux.
 */
export async function inotifyLimit(): Promise<number | undefined> {
  const text = await ifMissing(readFile("/proc/sys/fs/inotify/max_user_instances", "utf8"), undefined);
  return text === undefined ? undefined : Number(text);
}
