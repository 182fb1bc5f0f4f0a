/** Renders the stacks of a user's own Pulumi program, without a backend or credentials. */

import { fork } from "node:child_process";
import { once } from "node:events";
import { readdir, readFile } from "node:fs/promises";
import { basename, dirname, extname, join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { z } from "zod";
import { yamlValue } from "../schema/files/parse-yaml.ts";
import { ifMissing } from "../toolchain/files.ts";
import { filesMatching } from "./changes.ts";
import type { ProgramRequest } from "./render-program.ts";
import type { StackGraph } from "./stack-graph.ts";
import { isSameStack } from "./stack-graph.ts";

export const isPulumiProject = (file: string): boolean => basename(file) === "Pulumi.yaml";

/** Returns the Pulumi.yaml files of the programs that use Orrery's components at a commit. */
export async function ownProgramsAt(project: string, commit: string): Promise<string[]> {
  const sources = await filesMatching(project, commit, "orrery/components", ["*.ts", "*.mts", "*.js", "*.mjs"]);
  const projects = await filesMatching(project, commit, "nodejs", ["Pulumi.yaml", "*/Pulumi.yaml"]);
  return projects.filter((file) => sources.some((source) => !relative(dirname(file), source).startsWith("..")));
}

const configSchema = z.record(z.string(), z.unknown()).nullish();
const projectSchema = z.object({ name: z.string(), main: z.string().default("."), config: configSchema });
const renderer = fileURLToPath(new URL(`render-program${extname(import.meta.url)}`, import.meta.url));

/** Renders each stack that has a settings file. A program without any is rendered once, without settings. */
export async function programGraphs(
  project: string,
  file: string,
  targets: readonly string[],
  before: readonly StackGraph[],
): Promise<StackGraph[]> {
  const folder = join(project, dirname(file));
  const read = async (name: string) => yamlValue(await ifMissing(readFile(join(folder, name), "utf8"), ""), name);
  const parsed = projectSchema.safeParse(await read("Pulumi.yaml"));
  if (!parsed.success)
    return [{ stack: file, experiment: file, target: "context", error: z.prettifyError(parsed.error) }];
  const { name, main, config: shared } = parsed.data;
  const stacks = (await readdir(folder)).flatMap((one) => /^Pulumi\.(.+)\.yaml$/.exec(one)?.[1] ?? []);
  const defaults = Object.entries(shared ?? {}).map(([key, one]) => [
    key,
    Object(one).value ?? Object(one).default ?? one,
  ]);
  const graphs: StackGraph[] = [];
  for (const stack of stacks.length === 0 ? ["default"] : stacks) {
    const config = {
      ...Object.fromEntries(defaults),
      ...configSchema.parse(Object(await read(`Pulumi.${stack}.yaml`)).config),
    };
    const place = { stack: `${name}/${stack}`, experiment: file, target: String(config["orrery:target"] ?? "context") };
    if (!targets.includes(place.target)) continue;
    const deployed = before.find(isSameStack(place))?.graph ?? [];
    graphs.push({
      ...place,
      ...(await renderInChild({ project: name, stack, main: join(folder, main), config, deployed })),
    });
  }
  return graphs;
}

/** A module is evaluated only once, so each stack needs its own process. */
async function renderInChild(request: ProgramRequest): Promise<Pick<StackGraph, "graph" | "error">> {
  const child = fork(renderer, { stdio: ["ignore", "ignore", "inherit", "ipc"], timeout: 300_000 });
  child.send(request);
  const exited = once(child, "close").then(([code]) => [
    { error: `the program ended with code ${code} before it was rendered` },
  ]);
  const [result] = await Promise.race([once(child, "message"), exited]);
  child.kill();
  return result;
}
