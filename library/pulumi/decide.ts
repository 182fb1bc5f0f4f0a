/** Decides whether a gate opens. A test is a step of Pulumi's engine, so only an update that includes the gate executes it. */

import * as pulumi from "@pulumi/pulumi";
import { knownValue } from "../../pulumi-internals/outputs.ts";
import { isMocked, parentByUrn, registerHook } from "../../pulumi-internals/runtime.ts";
import type { StateResources } from "../../pulumi-internals/stack-state.ts";
import { resourcesInState } from "../../pulumi-internals/stack-state.ts";
import { messageOf, RunFailure } from "../../schema/errors.ts";
import { errorForPulumi } from "../../stacks/component/async-component.ts";
import {
  failProgram,
  holdBackResources,
  programState,
  stepSuffix,
  stepType,
} from "../../stacks/component/hold-back.ts";
import { scopeBelow } from "../../stacks/component/network-state.ts";
import type { GateIdentity, Judgement, StoredVerdict } from "./stored-verdict.ts";
import { findStoredVerdict, isConclusive, untested } from "./stored-verdict.ts";
import { showVerdict, verdictText } from "./verdict.ts";

/** The test of the current content. */
export interface PlannedTest {
  readonly identity: GateIdentity;
  /** Undefined if some of the content is not known yet. */
  readonly keys: Pick<StoredVerdict, "fingerprint" | "declared"> | undefined;
  /** Makes the checks of a preview, which sends no load. */
  preview(): Promise<void>;
  execute(): Promise<Judgement>;
  /** Called once a new verdict is known. It cannot change that verdict. */
  afterwards?(judgement: Judgement): Promise<void>;
}

export interface GateRequest {
  /** Names the gate in messages, as in `run smoke`. */
  readonly label: string;
  readonly name: string;
  readonly requirePass: boolean;
  plan(gate: pulumi.Resource): Promise<PlannedTest>;
}

export interface Decision {
  /** The judgement of the current content. It is undefined in a preview of an update that is going to test it. */
  readonly current: Judgement | undefined;
  /** The latest verdict, which can be about earlier content. */
  readonly stored: StoredVerdict | undefined;
}

interface Outcome extends Decision {
  /** The reason why nothing may be released. */
  readonly error?: unknown;
  /** True if the engine has not executed the step, because of `--target` or `--exclude`, or in a destroy or a refresh. */
  readonly isSkipped?: boolean;
}

export async function decide(gate: pulumi.Resource, request: GateRequest): Promise<Decision> {
  const state = await resourcesInState();
  const urn = String(await knownValue(gate.urn));
  const outcome = await reachOutcome(gate, urn, state, request).catch((cause: unknown): Outcome => {
    const stored = Object(state.find((one) => one.urn === urn)?.outputs).stored;
    return failedWith(errorForPulumi(cause, request.name), stored);
  });
  const { error, isSkipped = false } = outcome;
  if (error === undefined) return outcome;
  if (!(await holdBackResources(gate, error, { isFailing: !isSkipped }))) throw error;
  if (!isSkipped) void failProgram(error);
  return outcome;
}

function failedWith(error: unknown, stored: StoredVerdict | undefined): Outcome {
  // The cause of an error for Pulumi has the same text. Further lines list details, which the update prints.
  const [summary = ""] = (error instanceof pulumi.RunError ? error.message : messageOf(error)).split("\n");
  return { current: untested(`No run has tested the current content: ${summary.replace(/:$/, ".")}`), stored, error };
}

async function reachOutcome(gate: pulumi.Resource, urn: string, state: StateResources, request: GateRequest) {
  const { label, name, requirePass } = request;
  // A gate that is registered after another one has closed depends on that one.
  const isHeldBack = programState().isHeldBack;
  const test = await request.plan(gate);
  const stored = findStoredVerdict(state, test.identity);
  const reused = isConclusive(stored) && stored.fingerprint === test.keys?.fingerprint ? stored : undefined;
  const closedBy = (text: string) => (requirePass ? errorForPulumi(new RunFailure(`${label}: ${text}`)) : undefined);
  const judged = (current: StoredVerdict): Outcome => ({
    current,
    stored: current,
    error: current.verdict === "pass" ? undefined : closedBy(verdictText(current)),
  });
  const notTested = (reason: string): Outcome => ({
    current: untested(`No run has tested the current content, because ${reason}.`),
    stored,
    error: closedBy(`the current content has no pass, because ${reason}.`),
  });

  const execute = async (): Promise<Outcome> => {
    if (reused !== undefined) return judged(reused);
    if (isHeldBack) return notTested("an earlier resource has not passed");
    if (pulumi.runtime.isDryRun() || isMocked()) {
      await test.preview();
      return { current: undefined, stored };
    }
    if (test.keys === undefined) return notTested("the update has skipped a resource that it depends on");
    const judgement = await test.execute();
    const { network } = test.identity;
    await test.afterwards?.(judgement);
    return judged({ ...judgement, ...test.keys, network, judgedAt: new Date().toISOString() });
  };
  const isOpen = reused !== undefined && judged(reused).error === undefined;
  const attempt = () => execute().catch((cause: unknown) => failedWith(errorForPulumi(cause, name), stored));
  const executed = await inStep({ urn, name, state }, isOpen ? undefined : attempt);
  const skipped = notTested(
    "this update skips the run. Run `pulumi up` without --target and --exclude, and do not give the run `ignoreChanges`",
  );
  const outcome = executed ?? { ...(reused === undefined ? skipped : judged(reused)), isSkipped: true };
  if (outcome.error === undefined && !isMocked()) await showVerdict(outcome.current, gate);
  return outcome;
}

interface Step {
  /** The URN of the gate. */
  readonly urn: string;
  readonly name: string;
  readonly state: StateResources;
}

/**
 * Declares the gate's step, which is a resource of Pulumi's built-in provider. If there is work, its input changes, and
 * a hook does the work before the engine creates or updates it.
 *
 * @returns undefined if the engine skips the step, or there is no work
 */
async function inStep({ urn, name, state }: Step, work?: () => Promise<Outcome>): Promise<Outcome | undefined> {
  const executed = Promise.withResolvers<Outcome>();
  const stepWith = (start: () => Promise<Outcome>) => async () => {
    const running = start();
    programState().runs.add(running);
    const outcome = await running;
    executed.resolve(outcome);
    if (outcome.error === undefined) return;
    await failProgram(outcome.error);
    throw new Error(`${name} has not passed`);
  };
  const hook = work && !isMocked() ? await registerHook(`${urn}/step`, stepWith(work), { onDryRun: true }) : undefined;
  const stepName = `${name}${stepSuffix}`;
  const before = state.find((one) => one.urn === `${scopeBelow(urn)}${stepType}::${stepName}`);
  const input = Number(Object(before?.outputs).input ?? 0) + (work === undefined ? 0 : 1);
  const hooks = hook && { beforeCreate: [hook], beforeUpdate: [hook] };
  // The gate's dependents must not wait for a step that is about to fail, or the stack's outputs would not be stored.
  const stash = new pulumi.Stash(stepName, { input }, { parent: parentByUrn(urn), ...(hooks && { hooks }) });
  if (hook === undefined) return await work?.();
  return await Promise.race([executed.promise, knownValue(stash.urn).then(() => undefined)]);
}
