import { mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished, vi } from "vitest";
import { OrreryHome } from "../../../toolchain/home.ts";

/**
 * A stub of `docker` that keeps its state in files. The files `engine` and `registry` list one image per line as
 * `<reference> <id> <architecture>`. The file `node` lists the names of the images on the cluster's node. Like Docker
 * from Ubuntu's snap, the stub cannot open Orrery's cache.
 */
const dockerProgram = `#!/bin/sh
cd "$(dirname "$0")"
echo "$*" >> calls
for last; do :; done
if [ -s failing ] && echo "$*" | grep -qf failing; then echo "stub failure" >&2; exit 1; fi
case "$*" in
  *"$ORRERY_CACHE"*) echo "permission denied" >&2; exit 1 ;;
  info*) echo '{"ServerVersion": "28.5.1", "NCPU": 4, "MemTotal": 6210000000}' ;;
  ps*) echo "node running" ;;
  "image inspect"*) grep -F "$last " engine | cut -d " " -f 2- | grep . ;;
  pull*) grep -F "$last " registry >> engine || { echo "toomanyrequests" >&2; exit 1; } ;;
  save*) echo "$last" ;;
  "buildx build"*" -"|load) cat > input ;;
  exec*" list "*) cat node ;;
  exec*" tag "*) echo "$last" >> node ;;
  exec*" remove "*) grep -vxF "$last" node > kept; mv kept node ;;
  push*) echo "digest: sha256:${"ab".repeat(32)} size: 1" ;;
  buildx*|tag*|rmi*) ;;
  *) echo "unexpected: $*" >&2; exit 64 ;;
esac
`;

const kindProgram = `#!/bin/sh
cd "$(dirname "$0")"
case "$1" in
  version) echo "kind v0.30.0 go1.24.6 darwin/arm64" ;;
  load) cat "$3" >> node ;;
  export) ;;
  *) echo "unexpected: $*" >&2; exit 64 ;;
esac
`;

/** Puts docker and kind stubs on the PATH and sets an empty Orrery home. They report a running one-node cluster. */
export async function stubDocker() {
  const folder = await mkdtemp(join(tmpdir(), "orrery-docker-"));
  onTestFinished(async () => {
    vi.unstubAllEnvs();
    await rm(folder, { recursive: true });
  });
  const bin = join(folder, "bin");
  await mkdir(bin);
  await writeFile(join(bin, "docker"), dockerProgram, { mode: 0o755 });
  await writeFile(join(bin, "kind"), kindProgram, { mode: 0o755 });
  const write = (file: "engine" | "registry" | "node" | "calls" | "failing", ...lines: readonly string[]) =>
    writeFile(join(bin, file), lines.map((line) => `${line}\n`).join(""));
  const read = async (file: "node" | "calls") => (await readFile(join(bin, file), "utf8")).split("\n").slice(0, -1);
  for (const file of ["engine", "registry", "node", "calls"] as const) await write(file);
  vi.stubEnv("PATH", `${bin}:/usr/bin:/bin`);
  vi.stubEnv("ORRERY_HOME", join(folder, "home"));
  vi.stubEnv("ORRERY_CACHE", join(folder, "cache"));
  return { folder, bin, home: OrreryHome.fromEnvironment(), write, read };
}
