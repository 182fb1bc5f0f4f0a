import { cp, symlink } from "node:fs/promises";
import { join, resolve } from "node:path";
import { execute } from "./cli.ts";

/** Copies the tracked files to another folder, like a second clone, and links this checkout's node_modules into it. */
export async function checkout(folder: string): Promise<string> {
  const { stdout } = await execute("git", ["ls-files", "-z"]);
  for (const path of stdout.split("\0").filter((name) => name !== "")) {
    await cp(path, join(folder, path));
  }
  await symlink(resolve("node_modules"), join(folder, "node_modules"));
  return folder;
}
