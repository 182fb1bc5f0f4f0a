/** The base of the resources that hold back a release. See docs/decisions/0052-a-run-is-a-component.md. */

import * as pulumi from "@pulumi/pulumi";
import { knownValue, unknownOutput, withheldOutput } from "../../pulumi-internals/outputs.ts";
import { AsyncComponent } from "../../stacks/component/async-component.ts";
import type { Decision, GateRequest } from "./decide.ts";
import { decide } from "./decide.ts";
import type { Judgement } from "./stored-verdict.ts";

/** A component that reaches a verdict in a step of Pulumi's engine, and keeps it in the stack's state. */
export class Gate extends AsyncComponent<Decision> {
  /** `pass`, `fail` or `invalid`. It is also `invalid` if an error or a flag kept the current content from being tested. */
  readonly verdict = this.ofJudgement(({ verdict }) => verdict);
  /** The reason for the verdict, in one sentence. */
  readonly conclusion = this.ofJudgement(({ conclusion }) => conclusion);
  /** The path of the HTML report on the machine that ran the update. */
  readonly report = this.ofJudgement(({ report }) => report);
  readonly #request: GateRequest;

  constructor(type: string, name: string, request: GateRequest, opts?: pulumi.ComponentResourceOptions) {
    super(type, name, { declare: (gate) => decide(gate, request) }, opts);
    this.#request = request;
    const stored = this.output(({ stored }) => (stored?.hasSecrets ? pulumi.secret(stored) : stored));
    this.publish({ verdict: this.verdict, conclusion: this.conclusion, report: this.report, stored });
  }

  /** The images that have passed, as references with digests, by their place in the experiment. It has no value without a pass. */
  get testedImages(): pulumi.Output<Record<string, string>> {
    return this.#afterPass(({ images, hasSecrets }) => (hasSecrets ? pulumi.secret(images) : images));
  }

  /** Returns the value once the current content has passed. Otherwise the output has no value, and `apply` is not called. */
  gate<Value>(value: pulumi.Input<Value>): pulumi.Output<pulumi.Unwrap<Value>> {
    return this.#afterPass(() => pulumi.output(value));
  }

  #afterPass<Value>(select: (judgement: Judgement) => pulumi.Input<Value>): pulumi.Output<Value> {
    // An update that continues after a failure would apply the missing value to the release.
    if (!this.#request.requirePass)
      throw new pulumi.RunError(
        `${this.#request.label}: \`testedImages\` and \`gate\` cannot hold back a release with \`requirePass: false\`. Remove that argument.`,
      );
    const release = async () => {
      const { current } = await AsyncComponent.finished(this);
      if (current === undefined) return { value: unknownOutput<Value>() };
      return current.verdict === "pass" ? { value: this.#dependent(select(current)) } : undefined;
    };
    return withheldOutput(release());
  }

  protected ofJudgement<Value>(select: (judgement: Judgement) => Value): pulumi.Output<Value> {
    return this.#dependent(
      this.output(({ current }) => (current === undefined ? unknownOutput<Value>() : select(current))),
    );
  }

  /** The URN makes a resource that uses the value depend on this component. */
  #dependent<Value>(value: pulumi.Input<Value>): pulumi.Output<Value> {
    return this.urn.apply(() => value) as pulumi.Output<Value>;
  }
}

/** Returns the name of a resource, and the former names that its aliases give. */
export async function namesOf(name: string, { aliases = [] }: pulumi.ResourceOptions = {}): Promise<string[]> {
  const former = ((await knownValue(aliases)) ?? []).map((alias) =>
    typeof alias === "string" ? alias.split("::").at(-1) : alias.name,
  );
  return [name, ...former.filter((one) => one !== undefined)];
}
