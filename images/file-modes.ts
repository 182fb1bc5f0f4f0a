import { chmod, lstat, readdir } from "node:fs/promises";
import { join } from "node:path";
import { userFilesFolder } from "./assembled.ts";

/**
 * Lets every user read the files of a build context, whatever the umask was. `COPY` makes root their owner, and members
 * do not run as root. A user's own files keep their modes, because they get the members' user as their owner.
 */
export async function makeContextReadable(folder: string): Promise<void> {
  for (const name of await readdir(folder)) {
    if (name !== userFilesFolder) await makeReadable(join(folder, name));
  }
}

/** Does what `chmod -R a+rX` does. */
async function makeReadable(path: string): Promise<void> {
  const info = await lstat(path);
  if (info.isSymbolicLink()) return;
  const mode = info.mode | (info.mode & 0o100 ? 0o555 : 0o444);
  if (mode !== info.mode) await chmod(path, mode);
  if (info.isDirectory()) await Promise.all((await readdir(path)).map((name) => makeReadable(join(path, name))));
}
