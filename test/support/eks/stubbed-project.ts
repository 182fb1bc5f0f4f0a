import { mkdir, readdir, readFile, rm, symlink } from "node:fs/promises";
import { delimiter, join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { type ExecResult, exec } from "../../../toolchain/exec.ts";
import { OrreryHome } from "../../../toolchain/home.ts";
import { checkout } from "../checkout.ts";
import { writeProgram } from "../toolchain.ts";
import type { EmulatedAws } from "./emulated-aws.ts";
import { region } from "./stub-resources.ts";

export const requiredOptions = [
  "--region",
  region,
  "--owner",
  "networks",
  "--ttl",
  "8h",
  "--api-access",
  "203.0.113.7/32",
];

/** A copy of the checkout, in which the real Pulumi engine runs the cluster stack with stub-provider.ts. */
export class StubbedProject {
  readonly folder: string;
  readonly stackFile: string;
  readonly #aws: EmulatedAws;
  readonly #stubs: string;

  private constructor(aws: EmulatedAws) {
    this.#aws = aws;
    this.#stubs = join(aws.folder, "stubs");
    this.folder = join(aws.folder, "checkout");
    this.stackFile = join(this.folder, "eks/Pulumi.orrery.yaml");
  }

  static async create(aws: EmulatedAws): Promise<StubbedProject> {
    const project = new StubbedProject(aws);
    await checkout(project.folder);
    const script = `exec node ${project.folder}/test/support/eks/stub-provider.ts "$@"`;
    for (const name of ["aws", "kubernetes", "docker-build"])
      await writeProgram(join(project.#stubs, `pulumi-resource-${name}`), script);
    for (const name of ["resources", "hanging", "cache"]) await mkdir(join(project.#stubs, name));
    // The project shares only the tools with other tests.
    await symlink(OrreryHome.fromEnvironment().tools, join(project.#stubs, "cache/tools"));
    return project;
  }

  orrery(args: readonly string[], env: NodeJS.ProcessEnv = {}): Promise<ExecResult> {
    return this.#run("node", ["cli/orrery.js", ...args], env);
  }

  pulumi(command: string): Promise<ExecResult> {
    return this.#run("sh", ["-c", `eval "$(node cli/orrery.js env)" && pulumi -C eks ${command} --stack orrery`], {});
  }

  /** Returns the resources that the stubs have created and not deleted, each as `<type> <ID>`. */
  async resources(): Promise<string[]> {
    return (await readdir(join(this.#stubs, "resources"))).map(decodeURIComponent);
  }

  /**
   * Runs a command until the named resources exist, and kills Pulumi and its plugins before it learns their IDs.
   *
   * @param beforeKill Runs while Pulumi still holds the lock
   */
  async killWhileCreating(args: readonly string[], names: readonly string[], beforeKill?: () => Promise<void>) {
    const hanging = join(this.#stubs, "hanging");
    const command = this.orrery(args, { STUB_HANG: names.join() });
    while ((await readdir(hanging)).length < names.length) {
      const result = await Promise.race([command, delay(200)]);
      if (result !== undefined) throw new Error(`the command ended before it created ${names}: ${result.stderr}`);
    }
    try {
      await beforeKill?.();
    } finally {
      const engine = await readFile(join(hanging, names[0] ?? ""), "utf8");
      await exec("kill", ["-KILL", ...(await processTree(engine))]);
      await command;
      for (const name of names) await rm(join(hanging, name));
    }
  }

  #run(program: string, args: readonly string[], env: NodeJS.ProcessEnv): Promise<ExecResult> {
    const path = `${this.#stubs}${delimiter}${this.#aws.env.PATH}`;
    const stubbed = { PATH: path, STUB_FOLDER: this.#stubs, ORRERY_CACHE: join(this.#stubs, "cache") };
    return this.#aws.run(program, args, { cwd: this.folder, env: { ...stubbed, ...env } });
  }
}

async function processTree(pid: string): Promise<string[]> {
  const children = (await exec("ps", ["-o", "pid=", "--ppid", pid])).stdout.match(/\d+/g) ?? [];
  return [pid, ...(await Promise.all(children.map(processTree))).flat()];
}
