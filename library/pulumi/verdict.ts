/** Keeps the verdict of a `Simulation` in the stack's state. Its run is a Job that Pulumi itself creates, once for each ID. */

import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import { withVerdict } from "../../analysis/report/conclusion.ts";
import { shortHash } from "../../components/kubernetes/short-hash.ts";
import { knownValue, unknownOutput } from "../../pulumi-internals/outputs.ts";
import { isMocked } from "../../pulumi-internals/runtime.ts";
import { RunFailure } from "../../schema/errors.ts";
import { stringifyExactJson } from "../../schema/files/exact-numbers.ts";
import type { Summary } from "../../schema/results/summary.ts";
import type { DeclaredNetwork } from "../../stacks/component/declare-network.ts";
import { dataInState } from "../../stacks/component/network-state.ts";

const storedSchema = z.object({
  /** Identifies everything that the run has tested. */
  fingerprint: z.string(),
  /** Identifies the images and the project's code. Verdicts of earlier versions lack it. */
  programs: z.string().optional(),
  verdict: z.enum(["pass", "fail", "invalid"]),
  conclusion: z.string(),
  metrics: z.string(),
  report: z.string(),
});
export type StoredVerdict = z.output<typeof storedSchema>;
export type Metrics = Summary["metrics"];

export interface VerdictOptions {
  /** If true, any verdict but a pass fails the update and holds back the resources that depend on the run. */
  readonly requirePass?: boolean;
  /** The folder for the results. @default "results" */
  readonly results?: string;
}

interface VerdictRequest {
  readonly parent: pulumi.Resource;
  readonly name: string;
  readonly network: DeclaredNetwork;
  /** The values whose change makes a stored verdict obsolete. */
  readonly tested: pulumi.Input<unknown>;
  /** The fingerprint of the programs. A run ID cannot be used again for others. */
  readonly programs: string | undefined;
  judge(): Promise<Omit<StoredVerdict, "fingerprint">>;
}

/** The runs of this program that have started. */
const started = new Set<Promise<unknown>>();

/** @returns undefined in a preview if the update is going to start a run */
export async function declareVerdict({
  parent,
  name,
  network,
  tested,
  programs,
  judge,
}: VerdictRequest): Promise<StoredVerdict | undefined> {
  const objectName = `verdict-${name}`;
  // The root secret keeps secret inputs from being guessed, and the folder differs between checkouts.
  const values = await knownValue([network.rootSecret, tested]);
  const fingerprint = values && shortHash(stringifyExactJson(values).replaceAll(`${process.cwd()}/`, ""), 32);
  const stored = storedSchema.safeParse(dataInState(network.state, "ConfigMap", objectName)).data;
  // An invalid run says nothing about the network, so the next update repeats it.
  let result = stored?.fingerprint === fingerprint && stored?.verdict !== "invalid" ? stored : undefined;
  if (programs !== undefined && (result?.programs ?? programs) !== programs) throw reusedRunId();
  if (result === undefined && fingerprint !== undefined && !pulumi.runtime.isDryRun() && !isMocked()) {
    const judged = judge();
    started.add(judged);
    result = { fingerprint, ...(await judged) };
  }
  if (result !== undefined && programs !== undefined) result = { ...result, programs };
  if (!isMocked()) await showVerdict(result, parent);
  const metadata = { name: objectName, namespace: network.namespace };
  const data = (result as Record<string, string> | undefined) ?? {
    fingerprint: fingerprint ?? unknownOutput<string>(),
    verdict: unknownOutput<string>(),
  };
  const options = { parent, provider: network.target.provider, transformations: network.ofConfigMaps };
  await knownValue(new k8s.core.v1.ConfigMap(`${name}-verdict`, { metadata, data }, options).id);
  return result;
}

export const reusedRunId = (): RunFailure =>
  new RunFailure("this run ID was already used for another deployment, experiment or build. Choose a new one.");

type ShownVerdict = Pick<StoredVerdict, "verdict" | "conclusion" | "report">;

export const verdictText = ({ verdict, conclusion, report }: ShownVerdict) =>
  `${withVerdict(verdict, conclusion)}${report === "" ? "" : ` See ${report}`}`;

/** @param result Undefined in a preview of an update that is going to start a run */
export async function showVerdict(result: ShownVerdict | undefined, resource: pulumi.Resource): Promise<void> {
  if (result === undefined) await pulumi.log.info("the update starts a new run; a preview sends no load", resource);
  else await (result.verdict === "pass" ? pulumi.log.info : pulumi.log.warn)(verdictText(result), resource);
}

/** @throws RunFailure during an update, unless the verdict is a pass */
export async function requirePassed(name: string, result: StoredVerdict | undefined): Promise<void> {
  if (result === undefined || result.verdict === "pass" || pulumi.runtime.isDryRun()) return;
  // The error can end the update, so the other runs store their verdicts first.
  await Promise.allSettled(started);
  throw new RunFailure(`run ${name}: ${verdictText(result)}`);
}
