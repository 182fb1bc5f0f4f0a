import { existsSync } from "node:fs";
import { cp, mkdir, readdir, readFile, symlink, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { run } from "../../../toolchain/exec.ts";
import type { EmulatedAws } from "./emulated-aws.ts";
import { providerSource, type Values } from "./terraform-json.ts";

/** The settings that every cluster needs. */
export const requiredSettings = { region: "eu-west-1", owner: "networks", ttl: "8h", apiAccess: ["203.0.113.7/32"] };

interface Configuration {
  readonly resource: Readonly<Record<string, Values>>;
}

/** A line of the output of `tofu -json`. */
interface TofuEvent {
  readonly type: string;
  readonly change?: { readonly action: string; readonly resource: { readonly addr: string } };
  readonly diagnostic?: { readonly severity: string; readonly summary: string; readonly detail: string };
}

/** Applies the AWS resources of the Pulumi program to the emulator, with OpenTofu. Changes are listed as `<action> <address>`. */
export class Rehearsal {
  readonly #aws: EmulatedAws;
  readonly #folder: string;
  #applied: Configuration | undefined;

  constructor(aws: EmulatedAws) {
    this.#aws = aws;
    this.#folder = join(aws.folder, "stack");
  }

  /** Runs the program and applies it. As in Pulumi, the resources that it no longer has are deleted last. */
  async apply(settings: object, checkout = resolve(".")): Promise<string[]> {
    const next = await this.#record(settings, checkout);
    const resource = { ...next.resource };
    for (const [type, earlier] of Object.entries(this.#applied?.resource ?? {}))
      resource[type] = { ...earlier, ...resource[type] };
    const changes = await this.#tofu({ ...next, resource }, "apply", "-auto-approve");
    this.#applied = next;
    const count = (all: Configuration["resource"]): number => Object.values(all).flatMap(Object.keys).length;
    if (count(resource) === count(next.resource)) return changes;
    return [...changes, ...(await this.#tofu(next, "apply", "-auto-approve"))];
  }

  /** Runs the program again, so that it sees what exists by now, and returns the changes that it would make. */
  async plan(settings: object): Promise<string[]> {
    return await this.#tofu(await this.#record(settings, resolve(".")), "plan");
  }

  async destroy(): Promise<string[]> {
    return await this.#tofu(this.#applied ?? { resource: {} }, "destroy", "-auto-approve");
  }

  async #record(settings: object, checkout: string): Promise<Configuration> {
    const args = [checkout, await this.#schemaFile(), JSON.stringify({ ...requiredSettings, ...settings })];
    const script = resolve("test/support/eks/record-program.ts");
    const { code, stdout, stderr } = await this.#aws.run("node", [script, ...args], { cwd: this.#folder });
    if (code !== 0) throw new Error(`the program failed: ${stderr}`);
    return JSON.parse(stdout.split("\n").at(-1) ?? "");
  }

  async #schemaFile(): Promise<string> {
    const file = join(this.#folder, "schema.json");
    if (existsSync(file)) return file;
    await mkdir(this.#folder);
    const terraform = { required_providers: { aws: { source: providerSource } } };
    await writeFile(join(this.#folder, "main.tf.json"), JSON.stringify({ terraform }));
    const { code, stdout, stderr } = await this.#aws.run("tofu", ["providers", "schema", "-json"], {
      cwd: this.#folder,
    });
    if (code !== 0) throw new Error(`the schema of the provider could not be read: ${stderr}`);
    await writeFile(file, stdout);
    return file;
  }

  async #tofu(configuration: Configuration, ...args: string[]): Promise<string[]> {
    await writeFile(join(this.#folder, "main.tf.json"), JSON.stringify(configuration));
    const { code, stdout, stderr } = await this.#aws.run("tofu", [...args, "-json", "-parallelism=30"], {
      cwd: this.#folder,
    });
    const events = stdout.split("\n").flatMap((line): TofuEvent[] => (line.startsWith("{") ? [JSON.parse(line)] : []));
    const errors = events.flatMap(({ diagnostic }) =>
      diagnostic?.severity === "error" ? `${diagnostic.summary} ${diagnostic.detail}` : [],
    );
    if (code !== 0) throw new Error(`tofu ${args[0]} failed: ${[...errors, stderr].join("\n")}`);
    return events.flatMap(({ type, change }) =>
      type === "planned_change" ? `${change?.action} ${change?.resource.addr}` : [],
    );
  }
}

/** Extracts the sources of a commit into a folder. They use this checkout's node_modules. */
export async function checkoutOf(commit: string, folder: string): Promise<string> {
  await mkdir(folder);
  await run("git", ["archive", "--output", `${folder}.tar`, commit, ".", ":!test"]);
  await run("tar", ["--extract", "--file", `${folder}.tar`, "--directory", folder]);
  await symlink(resolve("node_modules"), join(folder, "node_modules"));
  return folder;
}

/** Creates a view of this checkout in which a text of eks/cluster.ts is replaced. */
export async function withPlantedMistake(correct: string, wrong: string, folder: string): Promise<string> {
  await cp("eks", join(folder, "eks"), { recursive: true });
  for (const name of await readdir(".")) if (name !== "eks") await symlink(resolve(name), join(folder, name));
  const text = await readFile("eks/cluster.ts", "utf8");
  if (!text.includes(correct)) throw new Error(`eks/cluster.ts does not contain ${correct}`);
  await writeFile(join(folder, "eks/cluster.ts"), text.replace(correct, wrong));
  return folder;
}
