import { readHistory, readSecret, readState } from "../../../pulumi-internals/file-backend.ts";
import { messageOf, RunFailure } from "../../../schema/errors.ts";
import { historySchema } from "./first-deployment.ts";
import { type PulumiSettings, runPulumi } from "./pulumi-command.ts";
import { translatePulumiError } from "./pulumi-errors.ts";
import { parseStackFile } from "./stack-file.ts";

interface State {
  readonly deployment?: unknown;
}

const missingState: State = {};

/** Reads and writes the state, the history and the root secret of a stack, without the Pulumi engine. */
export class StackStore {
  readonly #name: string;
  readonly #settings: PulumiSettings;
  #state: Promise<State> | undefined;

  constructor(name: string, settings: PulumiSettings) {
    this.#name = name;
    this.#settings = settings;
  }

  /** Returns the output of `pulumi stack export`, or an empty state. It is cached until {@link invalidate} is called. */
  async read(): Promise<State> {
    this.#state ??= readState(this.#settings.env, this.#name).then((state) => state ?? this.#export());
    return await this.#state;
  }

  async exists(): Promise<boolean> {
    return (await this.read()) !== missingState;
  }

  async #export(): Promise<State> {
    try {
      return JSON.parse(await this.pulumi(["stack", "export", "--show-secrets"]));
    } catch (error) {
      if (/no stack named.*found/.test(messageOf(error))) return missingState;
      throw error;
    }
  }

  invalidate(): void {
    this.#state = undefined;
  }

  async write(deployment: unknown, signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    const input = JSON.stringify({ ...(await this.read()), deployment });
    this.invalidate();
    await this.pulumi(["stack", "import"], input);
  }

  async latestUpdates(length: number) {
    const args = ["stack", "history", "--json", "--page-size", String(length), "--page", "1"];
    const updates = await readHistory(this.#settings.env, this.#name, length);
    return historySchema.parse(updates ?? JSON.parse(await this.pulumi(args)));
  }

  /** Returns true if the last command on the stack failed. It may have stopped partway through a deletion. */
  async hasFailed(): Promise<boolean> {
    const [last] = await this.latestUpdates(1);
    return last !== undefined && last.result !== "succeeded";
  }

  /** @throws RunFailure if the stack has no root secret */
  async rootSecret(): Promise<string> {
    const key = "orrery:rootSecret";
    const { encryptionsalt, config } = await parseStackFile(this.#name);
    if (config?.[key] === undefined) {
      throw new RunFailure(`stack ${this.#name} has no root secret; run \`orrery init\` again`);
    }
    const secret = await readSecret(this.#settings.env, encryptionsalt, config[key]);
    return secret ?? (await this.pulumi(["config", "get", key])).trim();
  }

  /** Returns the configuration as the Pulumi program receives it. */
  async config(): Promise<Record<string, string>> {
    const entries = Object.entries((await parseStackFile(this.#name)).config ?? {});
    const texts = entries.map(([key, value]) => [key, typeof value === "string" ? value : JSON.stringify(value)]);
    return { ...Object.fromEntries(texts), "orrery:rootSecret": await this.rootSecret() };
  }

  /** Runs a pulumi command on the stack. */
  async pulumi(args: readonly string[], input = ""): Promise<string> {
    try {
      return await runPulumi(this.#settings, [...args, "--stack", this.#name], { input });
    } catch (error) {
      throw translatePulumiError(this.#name, error);
    }
  }
}
