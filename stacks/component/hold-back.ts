/** Stops an update in Pulumi's engine once a component has failed. See docs/decisions/0052-a-run-is-a-component.md. */

import { setTimeout as sleep } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import { knownValue } from "../../pulumi-internals/outputs.ts";
import {
  awaitStackRegistrations,
  currentProgram,
  failWith,
  isMocked,
  registerHook,
} from "../../pulumi-internals/runtime.ts";

/** The stack's outputs can depend on a resource that is held back, in which case they never resolve. */
const outputsLimitMs = 3_000;
/** The SDK does not report when the engine has received outputs. */
const deliveryMs = 500;

/** The resource whose step executes a run. */
export const stepType = "pulumi:index:Stash";
export const stepSuffix = "-orrery-step";

interface ProgramState {
  isHeldBack: boolean;
  /** The runs that have started. They store their verdicts before the update ends. */
  readonly runs: Set<Promise<unknown>>;
  readonly failures: Map<unknown, Promise<void>>;
}

const programs = new WeakMap<object, ProgramState>();

export function programState(): ProgramState {
  const state = programs.get(currentProgram()) ?? { isHeldBack: false, runs: new Set(), failures: new Map() };
  programs.set(currentProgram(), state);
  return state;
}

/**
 * Fails the program, once the verdicts and the stack's outputs are stored. Unlike a failed step, that also prevents all
 * deletions under `--continue-on-error`.
 */
export function failProgram(error: unknown): Promise<void> {
  const { runs, failures } = programState();
  const fail = async () => {
    await Promise.allSettled(runs);
    const outputs = knownValue(pulumi.runtime.getStackResource()?.outputs).catch(() => undefined);
    await Promise.race([outputs, sleep(outputsLimitMs, undefined, { ref: false })]);
    await sleep(deliveryMs);
    return error;
  };
  const failure = failures.get(error) ?? failWith(fail());
  failures.set(error, failure);
  return failure;
}

/**
 * Keeps the engine from creating or updating any resource that is registered from now on. The dependents of the component
 * are among them. `pulumi destroy` and `pulumi refresh` do neither, so they continue.
 *
 * @param isFailing True if the caller fails the program in any case. Existing resources then stay unchanged without an error
 * of their own, so that the stack's outputs resolve.
 * @returns false if there is no engine with hooks
 */
export async function holdBackResources(
  component: pulumi.Resource,
  error: unknown,
  { isFailing }: { readonly isFailing: boolean },
): Promise<boolean> {
  if (isMocked()) return false;
  const urn = String(await knownValue(component.urn));
  const refuse = async () => {
    await failProgram(error);
    throw new Error(`held back by ${urn.split("::").at(-1)}`);
  };
  const hook = await registerHook(`${urn}/hold-back`, refuse, { onDryRun: true });
  if (hook === undefined) return false;
  programState().isHeldBack = true;
  const hooks = { beforeCreate: [hook], beforeUpdate: [hook] };
  // A replacement must not start with the deletion, which these hooks cannot refuse.
  const held = { deleteBeforeReplace: false, ...(isFailing && { ignoreChanges: ["*"] }) };
  pulumi.runtime.registerResourceTransform(({ type, name, custom, props, opts }) => {
    if (type === stepType && name.endsWith(stepSuffix)) return undefined;
    // A destroy and a refresh also create the components and providers that the state lacks, which release nothing.
    const isRefused = isFailing || (custom && !type.startsWith("pulumi:providers:"));
    return { props, opts: pulumi.mergeOptions(opts, { ...held, ...(isRefused && { hooks }) }) };
  });
  await awaitStackRegistrations();
  return true;
}
