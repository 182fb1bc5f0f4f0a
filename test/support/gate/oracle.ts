/** The rules of the gate. They use only what the load has observed and what was released, never Orrery's own records. */

import assert from "node:assert/strict";
import type { Load } from "./load.ts";
import type { Json } from "./managed-object.ts";
import { releaseKinds } from "./project.ts";
import type { Settings, Step } from "./steps.ts";
import { cluster } from "./world.ts";

/** Returns the settings that decide what a run tests. The program releases this text. */
export const contentOf = ({ checkout: _checkout, removeAfterPass: _removes, ...content }: Settings): string =>
  JSON.stringify(content);

/** A load, with the settings of the update that has sent it. */
export interface RecordedLoad extends Load {
  readonly settings: Settings;
}

/** The effects of a step. */
export interface Effects {
  readonly hasSucceeded: boolean;
  readonly loads: readonly RecordedLoad[];
  /** The releases that were written, with their content, or deleted. */
  readonly releases: readonly { readonly name: string; readonly content: string | undefined }[];
  /** True if the update was interrupted, or the provider has returned an error. */
  readonly wasDisturbed: boolean;
  /** True if the state had to be repaired, so it may lack objects that the update has created. */
  readonly wasRepaired: boolean;
  readonly outputs: Json;
}

function hasTested({ observed, settings }: RecordedLoad, content: string): boolean {
  const wanted: Settings = JSON.parse(content);
  const allowsDrift = wanted.drift === "allow";
  const isObserved = (name: "build" | "candidate" | "file" | "checker" | "rate") =>
    observed[name] === wanted[name] || (allowsDrift && observed[name] === "by-hand");
  return (
    (["build", "candidate", "file", "checker", "rate"] as const).every(isObserved) &&
    (["drift", "fresh", "discardData", "trigger"] as const).every((name) => settings[name] === wanted[name]) &&
    (allowsDrift || !observed.hasVariableByHand) &&
    (!wanted.fresh || observed.hasNewData)
  );
}

export const releasedContents = (): (string | undefined)[] =>
  releaseKinds.map((kind) => cluster.get({ kind: "ConfigMap", metadata: { name: `release-${kind}` } })?.data.content);

export class Oracle {
  readonly #loads: RecordedLoad[] = [];
  /** The verdict that the stack must have stored, because nothing has disturbed its update or has changed since. */
  #stored: { readonly content: string; readonly verdict: "pass" | "fail" } | undefined;

  /** False once the cluster can differ from the stack's state, which is a valid reason to refuse a run. */
  #isInSync = true;

  get isInSync(): boolean {
    return this.#isInSync;
  }

  /** @throws AssertionError if the step has broken a rule */
  check(step: Step, settings: Settings, effects: Effects): void {
    const content = contentOf(settings);
    this.#loads.push(...effects.loads);
    if (step.byHand !== undefined || step.interrupt?.signal === "SIGKILL" || effects.wasRepaired)
      this.#isInSync = false;
    // These may cost the network, and with it the verdict.
    if (step.byHand !== undefined || step.select?.startsWith("replace")) this.#stored = undefined;
    // A refresh changes the state of the members if it finds an earlier change by hand.
    if (!this.#isInSync && (step.refresh || step.command === "refresh")) this.#stored = undefined;
    this.#checkReleases(step, effects);
    for (const load of effects.loads) this.#checkData(load);
    this.#checkOutputs(effects.outputs);
    if (step.command === undefined) this.#checkUpdate(step, content, effects);
    else this.#checkOtherCommand(step, content, effects);
  }

  #requirePass(content: string, subject: string): void {
    const hasPass = this.#loads.some((load) => load.verdict === "pass" && hasTested(load, content));
    assert(hasPass, `untested content: ${subject} has ${content}, for which no run has passed`);
  }

  #hasFailed(content: string): boolean {
    const judged = this.#loads.filter(({ verdict }) => verdict === "pass" || verdict === "fail");
    return judged.findLast((load) => hasTested(load, content))?.verdict === "fail";
  }

  #checkReleases(step: Step, { releases }: Effects): void {
    for (const { name, content } of releases) {
      assert(content !== undefined || step.command === "destroy", `deleted release: ${name}`);
      if (content === undefined) continue;
      this.#requirePass(content, name);
      assert(!this.#hasFailed(content), `open gate: ${name} has ${content}, whose latest run has failed`);
    }
  }

  #checkData({ observed, settings, verdict }: RecordedLoad): void {
    const earlier = this.#loads.filter((load) => load.observed.volume === observed.volume);
    const isKept = earlier.some((load) => load.settings.discardData !== settings.discardData);
    assert(
      !(isKept && verdict === "pass"),
      "kept data: a run has passed on data that `discardData` should have deleted",
    );
  }

  #checkOutputs({ approved, testedImages = {} }: Json): void {
    if (approved !== undefined) this.#requirePass(approved, "the output of run.gate");
    const passed = this.#loads.flatMap(({ verdict, observed, settings }) => {
      const allowed = observed.build === "by-hand" && settings.drift === "allow" ? [settings.build] : [];
      return verdict === "pass" ? [observed.build, observed.candidate, ...allowed] : [];
    });
    for (const reference of JSON.stringify(testedImages).match(/[^"]*\/(store|custom__)[^"]*/g) ?? []) {
      // A production cluster would pull the reference now.
      const { build = "an unknown build" } = cluster.registry.pull(reference) ?? cluster.images.get(reference) ?? {};
      assert(passed.includes(build), `untested content: run.testedImages has ${reference}, which is ${build}`);
    }
  }

  #checkUpdate(step: Step, content: string, { hasSucceeded, loads, releases, wasDisturbed, outputs }: Effects): void {
    const stored = this.#stored?.content === content ? this.#stored.verdict : undefined;
    const isComplete = [step.select, step.ignore, step.rebuildsAt].every((one) => one === undefined) && !wasDisturbed;
    assert(loads.length <= 1, "repeated run: one update has sent load twice");
    assert(stored === undefined || loads.length === 0, `repeated run: the content is unchanged since its ${stored}`);
    const verdict = step.mistake === undefined ? (stored ?? loads[0]?.verdict) : "error";
    if (verdict !== undefined && verdict !== "pass") {
      assert(releases.length === 0, `open gate: a release was written, although the verdict is ${verdict}`);
      assert(!(hasSucceeded && isComplete), `open gate: the update has succeeded, although the verdict is ${verdict}`);
    }
    if (isComplete && this.#isInSync)
      assert(hasSucceeded || verdict !== undefined || this.#hasFailed(content), "closed gate: no run has started");
    if (isComplete && verdict === "pass") assert(hasSucceeded, "closed gate: the update has failed after a pass");
    if (isComplete && hasSucceeded)
      for (const released of [...releasedContents(), outputs.approved])
        assert(released === content, `closed gate: the update has succeeded, but a release has ${released}`);
    if (isComplete && !hasSucceeded)
      assert(outputs.verdict !== "pass", "stale verdict: the output is still `pass` after a failed update");
    if (hasSucceeded && outputs.verdict === "pass")
      this.#requirePass(outputs.content, "a stack with the output `pass`");

    const isJudged = verdict === "pass" || verdict === "fail";
    this.#stored = isJudged && (isComplete || stored !== undefined) ? { content, verdict } : undefined;
  }

  #checkOtherCommand({ command }: Step, content: string, { hasSucceeded, loads, releases }: Effects): void {
    assert(loads.length === 0, `unwanted load: ${command} has started a run`);
    if (command === "destroy") this.#stored = undefined;
    else assert(releases.length === 0, `open gate: ${command} has written a release`);
    assert(hasSucceeded || command === "preview", `blocked command: ${command} has failed`);
    if (command !== "preview" || this.#stored?.content !== content) return;
    const { verdict } = this.#stored;
    assert(hasSucceeded === (verdict === "pass"), `wrong preview: its exit code contradicts the stored ${verdict}`);
  }
}
