/** Requests to the conductor of a deployed network that belong to no run. */
import type { KubeConfig } from "@kubernetes/client-node";
import { z } from "zod";
import { conductorKey } from "../../components/kubernetes/identity.ts";
import { planRun } from "../../components/workload/run-spec.ts";
import { runToken } from "../../schema/derived-keys.ts";
import { EnvironmentError, RunFailure } from "../../schema/errors.ts";
import type { Experiment } from "../../schema/experiment.ts";
import { runTokenHeader } from "../../schema/run/conductor-api.ts";
import { endpointSchema, type RunSpec } from "../../schema/run/spec.ts";
import { redactionOf } from "../redaction/redacted-session.ts";
import { conductorServicePort, sendProxiedRequest } from "./cluster/proxied-request.ts";
import type { ExperimentStack } from "./pulumi/stack.ts";

export interface ConductorPlace {
  readonly config: KubeConfig;
  readonly namespace: string;
  readonly experiment: Experiment;
}

export type DeployedStack = Pick<ExperimentStack, "name" | "rootSecret" | "outputs">;

interface CommandOptions {
  /** The name from which the token of the routes is derived. */
  readonly tokenName: string;
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

/** Returns a function that posts JSON to a path of the conductor, and returns the parsed response. */
export async function conductorPoster(
  { config, namespace }: ConductorPlace,
  stack: DeployedStack,
  { tokenName, timeoutMs, signal }: CommandOptions,
) {
  const headers = { [runTokenHeader]: runToken(conductorKey(await stack.rootSecret()), tokenName) };
  return async (path: string, content: object): Promise<unknown> => {
    const request = { method: "POST", path, headers, body: JSON.stringify(content), timeoutMs, signal };
    const { status, body } = await sendProxiedRequest(config, conductorServicePort(namespace), request);
    if (status === 200) return JSON.parse(body.toString());
    if (status === 404)
      throw new EnvironmentError(
        `An earlier version of Orrery deployed ${stack.name}.`,
        "Run `orrery up` first, which keeps the data.",
      );
    const text = await redactionOf({ config, namespace }).redact(body.toString());
    throw new RunFailure(`the conductor in ${namespace} answered ${status} for ${path}: ${text.slice(0, 300)}`);
  };
}

/** Returns a run specification without faults, which describes the deployed network and its requests. */
export async function planIdleRun(
  { namespace, experiment }: ConductorPlace,
  stack: DeployedStack,
  run: string,
): Promise<RunSpec> {
  const endpoints = z.array(endpointSchema).parse((await stack.outputs()).members);
  const place = { namespace, endpoints, podSelector: {}, conductorUrl: "http://localhost" };
  return planRun({ ...experiment, faults: [], actions: [] }, run, place);
}
