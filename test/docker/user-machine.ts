/** The machine of a user who has Docker, Node.js and the internet, but neither root nor a compiler. */
import { chmod, cp, mkdir, mkdtemp, readFile, realpath, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseReference } from "../../images/reference.ts";
import { compilerImages } from "../../toolchain/compilers.ts";
import { run } from "../../toolchain/exec.ts";
import type { OrreryHome } from "../../toolchain/home.ts";
import { lineProgress } from "../../toolchain/progress.ts";
import { resolveTools } from "../../toolchain/toolchain.ts";
import { kindNodeImage } from "../../toolchain/versions.ts";
import { type CommandOutcome, execute } from "../support/cli.ts";
import { git } from "../support/repository.ts";
import { privateEngine } from "./engine.ts";
import { writeDownloads } from "./internet/downloads.ts";
import { officialImages } from "./internet/official-images.ts";
import { proxyVariables, type StubProxy, startProxy } from "./internet/proxy.ts";
import { registryAddress, startRegistry, storeImage } from "./internet/registry.ts";
import { buildNodeImage, nodeImage } from "./node-image.ts";

const userId = 61_234;

/** The newest versions that users have. The suite `oldest-node` covers the other end. */
const userPrograms = [`node-linux-${process.arch}@26`, "npm@12"];

/** Like Docker from Ubuntu's snap, this command can neither open nor inherit files in the hidden folders of the user's home folder. */
const confinedDocker = `#!/bin/sh
case "$* $(readlink /proc/$$/fd/0 /proc/$$/fd/1)" in *"$HOME"/.*) echo "docker $*: permission denied" >&2; exit 1 ;; esac
DOCKER_BUILDKIT=1 exec "$0-client" "$@"
`;

export class UserMachine {
  readonly home: string;
  /** A copy of the working tree, into which as-user.sh mounts `node_modules`. */
  readonly clone: string;
  readonly #folder: string;
  readonly #stops: (() => unknown)[] = [];
  #enter: readonly string[] = [];
  #variables: Readonly<Record<string, string>>;

  private constructor(folder: string) {
    this.#folder = folder;
    this.home = join(folder, "home");
    this.clone = join(this.home, "orrery");
    this.#variables = { DOCKER_HOST: `unix://${join(folder, "docker.sock")}` };
  }

  /** Creates the user's home folder. Docker is not running yet. */
  static async create(): Promise<UserMachine> {
    const folder = await mkdtemp(join(tmpdir(), "orrery-user-"));
    await chmod(folder, 0o711); // The user must be able to reach the engine's socket in this folder.
    const machine = new UserMachine(folder);
    await mkdir(join(machine.clone, "node_modules"), { recursive: true });
    const list = "git ls-files -z --cached --others --exclude-standard";
    await run("sh", ["-c", `${list} | tar --null --files-from=- -c | tar -C "$0" -x`, machine.clone]);
    await run("npm", ["install", "--global", "--prefix", join(machine.home, "node"), ...userPrograms]);
    await machine.#giveHomeToUser();
    return machine;
  }

  /**
   * Starts Docker with substitutes for the internet, and commits the clone so that npm can install from it.
   *
   * @param home Provides the programs for the substitutes. The user's own cache stays empty.
   */
  async startDocker(home: OrreryHome): Promise<StubProxy> {
    const folder = this.#folder;
    const progress = lineProgress((line) => process.stderr.write(`${line}\n`));
    const files = await writeDownloads(home, join(folder, "downloads"), progress);
    const { enter, stop } = await privateEngine(folder, {
      group: userId,
      mirror: `http://${registryAddress}`,
      loadImages: async (env) => {
        await buildNodeImage({ home, folder, env });
        return { [kindNodeImage]: nodeImage };
      },
    });
    this.#stops.push(stop);
    const emptyOrigins = [parseReference(compilerImages.NODE).registry, "https://api.github.com"];
    const proxy = await startProxy({ folder, enter, files, emptyOrigins });
    this.#stops.push(proxy.stop);
    const registry = join(folder, "registry");
    this.#stops.push(await startRegistry(home, registry, enter));
    const substitutes = await officialImages(home, { folder, certificates: proxy.certificates, progress });
    for (const [reference, image] of Object.entries(substitutes)) {
      await this.#replaceDigest(reference, await storeImage(registry, reference, image));
    }
    const tools = await resolveTools(home, ["docker-engine"]);
    await cp(await realpath(tools.path("docker")), join(this.home, "bin/docker-client"));
    await writeFile(join(this.home, "bin/docker"), confinedDocker, { mode: 0o755 });
    await this.#commitClone();
    this.#enter = enter;
    this.#variables = { ...this.#variables, ...proxyVariables(proxy.certificates) };
    return proxy;
  }

  /** Runs a line of shell commands as the user. */
  shell(line: string, cwd: string): Promise<CommandOutcome> {
    const user = [join(import.meta.dirname, "as-user.sh"), String(userId), this.home, process.cwd(), cwd];
    const variables = Object.entries(this.#variables).map((pair) => pair.join("="));
    const [first = "", ...rest] = [...this.#enter, "unshare", "--mount", ...user, ...variables, "bash", "-c", line];
    process.stderr.write(`$ ${line}\n`);
    return execute(first, rest, { onStderr: (text) => void process.stderr.write(text) });
  }

  async remove(): Promise<void> {
    for (const stop of this.#stops.toReversed()) await stop();
    await run("rm", ["-rf", this.#folder]);
  }

  /** A substitute cannot have the digest of the official image, so the clone pins that of the substitute. */
  async #replaceDigest(reference: string, digest: string): Promise<void> {
    for (const path of ["images/table.ts", "toolchain/compilers.ts"]) {
      const file = join(this.clone, path);
      await writeFile(file, (await readFile(file, "utf8")).replace(reference, reference.replace(/sha256:.+/, digest)));
    }
  }

  async #commitClone(): Promise<void> {
    await run("chown", ["0:0", this.clone]); // Git refuses a repository of another user.
    git(this.clone, "init", "--quiet");
    git(this.clone, "add", "--all", "--force");
    git(this.clone, "commit", "--quiet", "--message", "Orrery");
    await this.#giveHomeToUser();
  }

  async #giveHomeToUser(): Promise<void> {
    await run("chown", ["-R", `${userId}:${userId}`, this.home]);
    await run("chmod", ["-R", "o=", this.clone]);
  }
}
