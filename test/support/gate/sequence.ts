/** Runs a sequence of steps through Pulumi's engine, and checks each step. */

import assert from "node:assert/strict";
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { setTimeout as delay } from "node:timers/promises";
import { changeByHand } from "./by-hand.ts";
import { ApiError } from "./cluster.ts";
import { loadControl } from "./load.ts";
import { contentOf, type Effects, Oracle, type RecordedLoad, releasedContents } from "./oracle.ts";
import { checkOut, program } from "./project.ts";
import { provider, resetStack, runPulumi, stackOutputs } from "./stack.ts";
import { initialSettings, type Settings, type Step } from "./steps.ts";
import { apiServer, cluster, initialObjects, namespace, renewKubeconfig } from "./world.ts";

/** A stalled rollout ends after this time, because a run that restores the members would wait ten minutes for it. */
const stallMs = 10_000;

/** Shows that the sequences reach the cases that matter. */
export const counts = { sequences: 0, steps: 0, passes: 0, failures: 0, releases: 0, heldBack: 0, interruptions: 0 };

async function execute(step: Step, settings: Settings): Promise<Effects & { readonly output: string }> {
  const loads: RecordedLoad[] = [];
  const releases: Effects["releases"][number][] = [];
  let pulumi: ChildProcess | undefined;
  let writes = 0;
  let wasInterrupted = false;
  const interruptIf = async (point: "load" | number) => {
    assert(pulumi?.exitCode === null && pulumi.signalCode === null, "Pulumi has ended");
    if (step.rebuildsAt === point)
      checkOut({ ...settings, build: "bad", candidate: settings.candidate === "none" ? "none" : "bad" });
    if (step.interrupt?.at !== point) return;
    wasInterrupted = true;
    pulumi.kill(step.interrupt.signal);
    // After SIGINT, Pulumi waits for the operations that have started.
    if (step.interrupt.signal === "SIGINT") return await delay(100);
    await once(pulumi, "exit");
    throw new Error("Pulumi was killed");
  };
  loadControl.onStart = () => interruptIf("load").then(() => step.load);
  loadControl.onEnd = (load) => void loads.push({ ...load, settings });
  provider.errors.length = 0;
  provider.admit = async ({ kind, metadata }) => {
    await interruptIf(++writes);
    if (kind === step.refuse && metadata.namespace === namespace)
      throw new ApiError(403, "a policy denied the request");
  };
  cluster.onChange = ({ metadata: { name } }, live) => {
    if (name.startsWith("release-")) releases.push({ name, content: live && (live.data?.content ?? "{}") });
  };

  process.chdir(checkOut(settings));
  renewKubeconfig();
  if (step.byHand !== undefined) changeByHand(step.byHand);
  cluster.isStalled = step.refuse === "rollout";
  const stall = setTimeout(() => cluster.resume(), stallMs);
  const result = await runPulumi(
    step,
    () => program(settings, contentOf(settings), step),
    (child) => (pulumi = child),
  );
  clearTimeout(stall);
  cluster.resume();
  const wasDisturbed = wasInterrupted || provider.errors.length > 0 || step.refuse === "rollout";
  counts.interruptions += Number(wasInterrupted);
  return { ...result, loads, releases, wasDisturbed, outputs: stackOutputs() };
}

/**
 * @param options `endsWithRelease` adds an update that must release sound content, whatever has happened before
 * @returns the description of the first violation, if there is one
 */
export async function runSequence(steps: readonly Step[], { endsWithRelease = false } = {}) {
  counts.sequences += 1;
  resetStack();
  cluster.reset(initialObjects);
  const oracle = new Oracle();
  const taken: Step[] = [];
  let settings = initialSettings;
  let output = "";
  const take = async (step: Step) => {
    taken.push(step);
    output = "";
    settings = { ...settings, ...step.set };
    const effects = await execute(step, settings);
    output = `${effects.output}\nThe load: ${JSON.stringify(effects.loads)}`;
    if (process.env.ORRERY_GATE_VERBOSE) console.error(`${JSON.stringify(step)}\n${output}`);
    assert(apiServer.unsupported.length === 0, `the stub API server cannot answer ${apiServer.unsupported.splice(0)}`);
    assert(!output.includes("Unhandled exception"), "crash: the program has thrown an unexpected error");
    oracle.check(step, settings, effects);
    counts.steps += 1;
    counts.passes += effects.loads.filter(({ verdict }) => verdict === "pass").length;
    counts.failures += effects.loads.filter(({ verdict }) => verdict === "fail").length;
    counts.releases += Number(effects.releases.some(({ content }) => content !== undefined));
    counts.heldBack += Number(step.command === undefined && !isReleased());
  };
  const isReleased = () => releasedContents().every((content) => content === contentOf(settings));
  try {
    for (const step of steps) await take(step);
    if (!endsWithRelease) return undefined;
    await take({ set: soundSettings });
    // Pulumi learns only from a refresh that objects were deleted by hand, or by an update that was killed.
    if (!isReleased() && !oracle.isInSync) await take({ refresh: true });
    assert(isReleased(), "closed gate: sound content on a fresh network was not released");
    return undefined;
  } catch (error) {
    if (!(error instanceof assert.AssertionError)) throw error;
    return `${error.message}\nSteps: '${JSON.stringify(taken)}'\n${output}`;
  }
}

/** The trigger is one that no random step uses, so no failure is stored for this content. */
const soundSettings = {
  build: "good",
  candidate: "none",
  file: "good",
  checker: "good",
  rate: 10,
  fresh: true,
  trigger: 3,
} as const;
