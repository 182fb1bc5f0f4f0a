import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { delimiter, dirname, join, resolve } from "node:path";
import { createInterface } from "node:readline";
import { inject } from "vitest";
import { type ExecResult, exec } from "../../../toolchain/exec.ts";
import { OrreryHome } from "../../../toolchain/home.ts";
import { providerSource } from "./terraform-json.ts";

const tools = inject("awsTools");
export const hasAwsEmulator = tools !== null;

const emulatorPort = 5000;
/** The port in the namespace at which every emulated cluster claims to have its API server. */
export const clusterPort = 5001;
export const accessKey = "made-up";

export interface AwsCall {
  readonly service: string;
  readonly region: string;
  /** The name of the action, or the method and path for a REST API. */
  readonly operation: string;
}

interface CommandOptions {
  readonly cwd?: string;
  readonly env?: NodeJS.ProcessEnv;
}

/**
 * An AWS emulator in a network namespace that has only loopback. Commands run in that namespace, with made-up
 * credentials, without the instance metadata service, and with none of the user's environment or files.
 */
export class EmulatedAws {
  /** A temporary folder, which is also the home folder of the commands. */
  readonly folder: string;
  readonly env: NodeJS.ProcessEnv;
  readonly #calls: AwsCall[] = [];
  readonly #server: ChildProcess;

  private constructor(folder: string) {
    this.folder = folder;
    const path = [...(tools?.path ?? []), dirname(process.execPath), "/usr/sbin", "/usr/bin", "/sbin", "/bin"];
    this.env = {
      HOME: folder,
      LANG: "C.UTF-8",
      PATH: path.join(delimiter),
      ORRERY_HOME: join(folder, "orrery"),
      ORRERY_CACHE: OrreryHome.fromEnvironment().cache,
      AWS_ACCESS_KEY_ID: accessKey,
      AWS_SECRET_ACCESS_KEY: "made-up",
      AWS_EC2_METADATA_DISABLED: "true",
      AWS_ENDPOINT_URL: `http://127.0.0.1:${emulatorPort}`,
      TF_CLI_CONFIG_FILE: join(folder, "tofurc"),
      TF_IN_AUTOMATION: "1",
    };
    const env = {
      ...this.env,
      EMULATOR_PORT: String(emulatorPort),
      CLUSTER_ENDPOINT: `https://127.0.0.1:${clusterPort}`,
      MOTO_IAM_LOAD_MANAGED_POLICIES: "true",
      MOTO_EC2_LOAD_DEFAULT_AMIS: "false",
    };
    const script = 'ip link set lo up && exec python "$0"';
    this.#server = spawn("unshare", ["--net", "sh", "-c", script, resolve("test/support/eks/emulator.py")], { env });
  }

  static async start(): Promise<EmulatedAws> {
    const aws = new EmulatedAws(await mkdtemp(join(tmpdir(), "orrery-aws-")));
    const overrides = `dev_overrides { "${providerSource}" = "${tools?.provider}" }`;
    await writeFile(join(aws.folder, "tofurc"), `provider_installation {\n  ${overrides}\n}\n`);
    await aws.#awaitServer();
    return aws;
  }

  /** The arguments of `nsenter` that enter the namespace. */
  get namespace(): string[] {
    return ["--net", "--target", String(this.#server.pid)];
  }

  run(program: string, args: readonly string[], { cwd, env }: CommandOptions = {}): Promise<ExecResult> {
    const options = { cwd: cwd ?? resolve("."), env: { ...this.env, ...env }, timeoutMs: 900_000 };
    return exec("nsenter", [...this.namespace, program, ...args], options);
  }

  /** Runs the AWS CLI, and returns its output as parsed JSON. */
  async cli<Output>(region: string, ...args: string[]): Promise<Output> {
    const { code, stdout, stderr } = await this.run("aws", [...args, "--region", region, "--output", "json"]);
    if (code !== 0) throw new Error(`aws ${args.join(" ")} failed: ${stderr}`);
    return JSON.parse(stdout || "null");
  }

  /** Changes what AWS changes by itself: `region` has `defaultVersion`, and `clusters/<name>` has any field of a cluster. */
  async set(region: string, subject: string, values: object): Promise<void> {
    const request = {
      method: "POST",
      headers: { authorization: `Credential=${accessKey}/20260101/${region}/eks/aws4_request` },
      body: JSON.stringify(values),
    };
    const url = `${this.env.AWS_ENDPOINT_URL}/emulator/${subject}`;
    const script = `process.exitCode = (await fetch(process.argv[1], ${JSON.stringify(request)})).ok ? 0 : 1`;
    const { code, stderr } = await this.run("node", ["--input-type=module", "--eval", script, url]);
    if (code !== 0) throw new Error(`the emulator did not accept the change of ${subject}: ${stderr}`);
  }

  /** Returns the requests since the previous call of this method. */
  takeCalls(): AwsCall[] {
    return this.#calls.splice(0);
  }

  async stop(): Promise<void> {
    if (this.#server.kill()) await once(this.#server, "exit");
    await rm(this.folder, { recursive: true, force: true });
  }

  async #awaitServer(): Promise<void> {
    const { stdout, stderr } = this.#server;
    if (stdout === null || stderr === null) throw new Error("the emulator has no output");
    createInterface({ input: stdout }).on("line", (line) => {
      if (line.startsWith("{")) this.#calls.push(JSON.parse(line));
    });
    const log: string[] = [];
    await new Promise((started, failed) => {
      createInterface({ input: stderr }).on("line", (line) =>
        line.includes("Running on") ? started(line) : log.push(line),
      );
      this.#server
        .once("error", failed)
        .once("exit", () => failed(new Error(`the emulator exited: ${log.join("\n")}`)));
    });
  }
}
