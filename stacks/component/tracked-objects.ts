/** Records what a program declares for a network and what Pulumi applies, so that a run can compare both with the cluster. */

import type { KubeConfig } from "@kubernetes/client-node";
import * as pulumi from "@pulumi/pulumi";
import { declaredAnnotation } from "../../components/kubernetes/labels.ts";
import { knownValue, unknownOutput } from "../../pulumi-internals/outputs.ts";
import { isMocked, registerHook } from "../../pulumi-internals/runtime.ts";
import type { StateResources } from "../../pulumi-internals/stack-state.ts";
import { inputsField } from "../../pulumi-internals/state-fields.ts";
import { canonicalJson, fingerprintOf } from "../../schema/files/canonical-json.ts";
import { rootSecretName } from "./network-state.ts";
import { markStalePods } from "./stale-pods.ts";
import { withAnnotation } from "./with-annotation.ts";

type Fields = Readonly<Record<string, unknown>>;

/** An object that determines what the pods run. */
export interface DeclaredObject {
  readonly type: string;
  /** The inputs before the user's transformations. */
  readonly inputs: Fields;
  /** The hash of the declared inputs, which the object has as an annotation once Pulumi has applied them. */
  readonly hash: string;
}

const trackedType = /^kubernetes:.*:(StatefulSet|Deployment|DaemonSet|ConfigMap|Secret)$/;

export class ObjectTracker {
  readonly #state: StateResources;
  readonly #rootSecret = Promise.withResolvers<string | undefined>();
  readonly #declared: Promise<DeclaredObject | undefined>[] = [];
  readonly #registered: { readonly type: string; readonly name: string }[] = [];
  /** The resources that this update has created or changed, by type and name. */
  readonly #changed = new Map<string, { readonly inputs: Fields; readonly outputs: Fields; readonly isNew: boolean }>();
  #hook: pulumi.ResourceHook | undefined;

  /** @param state The network's resources at the start of the update, starting with its Namespace */
  private constructor(state: StateResources) {
    this.#state = state;
  }

  /** A backend need not save the state during an update, so hooks report the changes of this update. */
  static async create(
    component: pulumi.Resource,
    state: StateResources,
    connect: () => Promise<KubeConfig | undefined>,
  ): Promise<ObjectTracker> {
    const tracker = new ObjectTracker(state);
    const record: pulumi.ResourceHookFunction = async ({
      type,
      name,
      newInputs,
      newOutputs,
      oldInputs,
      oldOutputs,
    }) => {
      // A hook receives secret values as outputs.
      const [inputs = {}, outputs = {}, before = {}] = (await knownValue([newInputs, newOutputs, oldOutputs])) ?? [];
      tracker.#changed.set(`${type}::${name}`, { inputs, outputs, isNew: Object.keys(oldInputs ?? {}).length === 0 });
      const config = isReverted(before, outputs) ? await connect() : undefined;
      if (config !== undefined) await markStalePods(config, outputs);
    };
    if (!isMocked()) tracker.#hook = await registerHook(`${await knownValue(component.urn)}/applied`, record);
    return tracker;
  }

  /** The root secret keeps secret inputs from being guessed from their hash. */
  useRootSecret(secret: pulumi.Output<string>): void {
    this.#rootSecret.resolve(knownValue(secret));
  }

  readonly transformation: pulumi.ResourceTransformation = ({ type, name, props, opts }) => {
    if (!type.startsWith("kubernetes:") || opts.id !== undefined) return undefined;
    this.#registered.push({ type, name });
    const hooks = this.#hook && { afterCreate: [this.#hook], afterUpdate: [this.#hook] };
    const observed = pulumi.mergeOptions(opts, { ...(hooks && { hooks }) });
    // Pulumi does not apply the declared inputs of an object that ignores changes.
    if (!trackedType.test(type) || opts.ignoreChanges?.length || props.metadata?.name === rootSecretName)
      return { props, opts: observed };
    const declared = this.#describe(type, props);
    this.#declared.push(declared);
    // A promise, unlike an output, adds no dependencies that could make Pulumi replace the object.
    const annotation = declared.then((object) => object?.hash ?? unknownOutput<string>());
    return { props: withAnnotation(props, declaredAnnotation, annotation), opts: observed };
  };

  async #describe(type: string, props: pulumi.Inputs): Promise<DeclaredObject | undefined> {
    const known = await knownValue(props);
    const key = (await pulumi.isSecret(pulumi.output(props))) ? await this.#rootSecret.promise : "";
    if (known === undefined || key === undefined) return undefined;
    return { type, inputs: Object(known), hash: fingerprintOf(known, key) };
  }

  /** Returns the objects that the program declares, or undefined if some of their inputs are unknown. */
  async declared(): Promise<DeclaredObject[] | undefined> {
    const objects = await Promise.all(this.#declared);
    return objects.every((object) => object !== undefined) ? objects : undefined;
  }

  /** Returns the inputs that Pulumi has applied to each object, which include those of the user's transformations. */
  applied(): { readonly type: string; readonly inputs: Fields; readonly outputs: Fields }[] {
    return this.#registered.flatMap(({ type, name }) => {
      const changed = this.#changed.get(`${type}::${name}`);
      if (changed !== undefined) return { type, ...changed };
      const outputs = this.#state.find((one) => one.type === type && one.name === name)?.outputs;
      return outputs === undefined
        ? []
        : { type, inputs: Object(Object(outputs)[inputsField]), outputs: Object(outputs) };
    });
  }

  /**
   * Returns true if this update has created the namespace, which therefore holds no earlier data. Pulumi also reports a
   * creation if it finds the former object, which `retainOnDelete` has kept.
   */
  hasCreated(namespace: string): boolean {
    const formerUid = Object(this.#state[0]?.outputs).metadata?.uid;
    return [...this.#changed.values()].some(({ inputs, outputs, isNew }) => {
      const { name, uid } = Object(outputs.metadata);
      return isNew && inputs.kind === "Namespace" && name === namespace && uid !== formerUid;
    });
  }
}

/** Returns true if an update has undone an edit: the object's data has changed, and its declaration has not. */
function isReverted(before: Fields, after: Fields): boolean {
  const hashOf = ({ metadata }: Fields): unknown => Object(metadata).annotations?.[declaredAnnotation];
  const dataOf = ({ data, binaryData }: Fields) => canonicalJson({ data, binaryData });
  return hashOf(before) !== undefined && hashOf(before) === hashOf(after) && dataOf(before) !== dataOf(after);
}
