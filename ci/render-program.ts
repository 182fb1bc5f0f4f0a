/** The child process that renders one stack of a user's Pulumi program. */

import { hash } from "node:crypto";
import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import * as pulumi from "@pulumi/pulumi";
import { replayedState } from "../pulumi-internals/stack-state.ts";
import { messageOf } from "../schema/errors.ts";
import type { RenderedResource } from "../stacks/render.ts";
import { renderWith } from "../stacks/render.ts";
import { mockExistingResource } from "../stacks/sample.ts";

export interface ProgramRequest {
  readonly project: string;
  readonly stack: string;
  /** The program's file or folder. */
  readonly main: string;
  readonly config: Readonly<Record<string, unknown>>;
  /** The resources at the base commit, which take the place of the stack's state. */
  readonly deployed: readonly RenderedResource[];
}

/** An encrypted value cannot be read, so its hash stands in for it. */
const withoutCiphertext = (_key: string, value: unknown): unknown =>
  typeof Object(value).secure === "string" ? hash("sha256", Object(value).secure) : value;

const withUnknownsAsText = (_key: string, value: unknown): unknown =>
  pulumi.isUnknown(value) ? "(known after the update)" : value;

async function renderProgram({ project, stack, main, config, deployed }: ProgramRequest): Promise<RenderedResource[]> {
  const candidates = ["js", "mjs", "ts", "mts"].map((extension) => join(main, `index.${extension}`));
  const file = candidates.find((path) => existsSync(path)) ?? main;
  process.chdir(dirname(file));
  const program = async (): Promise<void> => {
    for (const [key, value] of Object.entries(JSON.parse(JSON.stringify(config, withoutCiphertext))))
      pulumi.runtime.setConfig(
        key.includes(":") ? key : `${project}:${key}`,
        typeof value === "string" ? value : JSON.stringify(value),
      );
    const { default: exported } = await import(pathToFileURL(file).href);
    if (typeof exported === "function") await exported();
  };
  const resource = ({ type, id }: pulumi.runtime.MockResourceArgs) => ({
    outputs: id ? mockExistingResource(type) : undefined,
  });
  const state = deployed.map(({ urn, type, name, inputs }) => ({ urn, type, name, outputs: inputs }));
  const graph = await replayedState.run(state, () =>
    renderWith(program, { project, stack, isPreview: true, resource }),
  );
  return JSON.parse(JSON.stringify(graph, withUnknownsAsText));
}

process.on("message", async (request: ProgramRequest) => {
  process.send?.(
    await renderProgram(request).then(
      (graph) => ({ graph }),
      (error: unknown) => ({ error: pulumi.RunError.isInstance(error) ? error.message : messageOf(error) }),
    ),
  );
});
