import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { list } from "tar";
import { expect, onTestFinished, test } from "vitest";
import { buildWithDocker } from "../../../images/docker.ts";
import { assembledImage } from "../../../schema/images/assembled-image.ts";
import { stubDocker } from "../../support/stubs/stub-docker.ts";

test("with umask 077, everyone can read the context that Docker gets, except for the user's private files", async () => {
  const { bin, folder, home } = await stubDocker();
  const umask = process.umask(0o077);
  onTestFinished(() => void process.umask(umask));
  await writeFile(join(folder, "key"), "secret", { mode: 0o400 });
  await buildWithDocker(home, [assembledImage({ files: { "/key": join(folder, "key") } })]);
  const modes = new Map<string, number>();
  await list({ file: join(bin, "input"), onEntry: ({ path, mode = 0 }) => void modes.set(path, mode & 0o777) });
  expect(Object.fromEntries(modes)).toMatchObject({ Containerfile: 0o644, "toolchain/": 0o755, "local/0": 0o400 });
});

test("a compile error is not blamed on the internet connection", async () => {
  const { bin, home } = await stubDocker();
  await writeFile(join(bin, "docker"), "#!/bin/sh\necho 'error[E0658]: guards are experimental' >&2\nexit 1\n");
  await expect(buildWithDocker(home, ["mesh"])).rejects.toThrow(/E0658.*The sources do not compile/s);
});

test("the error of a native add-on has the compiler's message instead of node-gyp's details", async () => {
  const { bin, home } = await stubDocker();
  const details = Array.from({ length: 12 }, () => "gyp ERR! cwd /npm");
  const output = ["nan.h:436:59: error: no such member", "gyp ERR! build error", ...details];
  await writeFile(join(bin, "docker"), `#!/bin/sh\necho '${output.join("\n")}' >&2\nexit 1\n`);
  await expect(buildWithDocker(home, ["mesh"])).rejects.toThrow(/no such member.*another version of Node\.js/s);
});
