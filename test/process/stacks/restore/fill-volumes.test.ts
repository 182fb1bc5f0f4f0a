import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { flushScript } from "../../../../stacks/restore/fill-volumes.ts";
import { run } from "../../../../toolchain/exec.ts";
import { temporaryFolder } from "../../../support/toolchain.ts";

test.each([
  ["Usage: sync [-df] [FILE]... -f Sync filesystems", 0, "sync -f .\n"],
  ["Usage: sync", 0, "fsync . ./db\n"],
  ["Usage: sync", 1, "fsync . ./db\nsync\n"],
])("if BusyBox prints %j and fsync exits with %i, a volume is flushed with %j", async (usage, code, calls) => {
  const bin = await temporaryFolder();
  const cwd = await temporaryFolder();
  const sync = `if [ "$1" = --help ]; then echo '${usage}' >&2; else echo sync "$@"; fi`;
  await writeFile(join(bin, "sync"), `#!/bin/sh\n${sync}\n`, { mode: 0o755 });
  await writeFile(join(bin, "fsync"), `#!/bin/sh\necho fsync "$@"\nexit ${code}\n`, { mode: 0o755 });
  await mkdir(join(cwd, "lost+found"));
  await writeFile(join(cwd, "db"), "");
  expect(await run("sh", ["-ec", flushScript], { cwd, env: { PATH: `${bin}:${process.env.PATH}` } })).toBe(calls);
});
