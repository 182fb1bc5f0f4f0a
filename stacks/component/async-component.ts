import * as pulumi from "@pulumi/pulumi";
import { knownValue, withheldOutput } from "../../pulumi-internals/outputs.ts";
import { isExpectedError, messageOf } from "../../schema/errors.ts";
import { failProgram, holdBackResources } from "./hold-back.ts";

export interface ComponentSteps<Data> {
  /** Declares the children, once the component's dependencies exist. The outputs come from its result. */
  declare(component: pulumi.ComponentResource): Promise<Data>;
  /** Holds back the resources that depend on the component, and fails the update if it throws. */
  finish?(data: Data, component: pulumi.ComponentResource): Promise<void>;
  /** True if the caller awaits the component, and reports its errors. Such a component has no dependents. */
  readonly isAwaited?: boolean;
}

/** A component that must wait for its inputs, the stack's state or the cluster before it can declare its children. */
export class AsyncComponent<Data> extends pulumi.ComponentResource {
  readonly #declared: Promise<Data>;
  readonly #finished: Promise<unknown>;
  /** Resolves to true once the component has finished, or to false once it has failed and the engine stops the update. */
  readonly #settled: Promise<boolean>;

  constructor(type: string, name: string, steps: ComponentSteps<Data>, opts?: pulumi.ComponentResourceOptions) {
    super(type, name, {}, opts);
    const fail = (error: unknown) => throwForPulumi(error, name);
    this.#declared = knownValue(this.urn)
      .then(() => steps.declare(this))
      .catch(fail);
    this.#finished = this.#declared.then((data) => steps.finish?.(data, this)).catch(fail);
    this.#settled = this.#finished.then(
      () => true,
      async (error: unknown) => {
        if (steps.isAwaited || !(await holdBackResources(this, error, { isFailing: true }))) throw error;
        void failProgram(error);
        return false;
      },
    );
  }

  /** Returns what a component has declared, once it has finished. */
  static async finished<Data>(component: AsyncComponent<Data>): Promise<Data> {
    await component.#finished;
    return await component.#declared;
  }

  /**
   * Pulumi waits for this method before it registers a resource that depends on the component. If it rejected, the SDK would
   * never resolve such a resource, and an inline program would hang.
   */
  protected override async initialize(): Promise<void> {
    await undefined; // The constructor of the base class calls it before the fields exist.
    await this.#settled;
  }

  /** Returns an output that has no value if the component fails first, so that the other outputs of the stack are stored. */
  protected output<Value>(select: (data: Data) => pulumi.Input<Value>): pulumi.Output<Value> {
    const resolved = async (data: Data) => {
      const value = pulumi.output(select(data)) as pulumi.Output<Value>;
      await knownValue(value);
      return { value };
    };
    const selected = this.#declared.then(resolved);
    const settled = this.#settled.then((hasFinished) => (hasFinished ? selected : undefined));
    return withheldOutput(Promise.race([selected.catch(() => settled), settled]));
  }

  /** The pending registration also keeps the program from ending before the children are declared. */
  protected publish(outputs: pulumi.Inputs): void {
    this.registerOutputs(this.#settled.then((hasFinished) => (hasFinished ? outputs : {})));
  }
}

const ignore = (): void => undefined;

/** The stack settings that take the place of the command's options. */
const settingOfOption = new Map([
  ["--target", "orrery:target"],
  ["--context", "orrery:context"],
  ["--target-option", "orrery:options"],
  ["--image", "orrery:images"],
]);

/**
 * Throws an expected error in a form that Pulumi prints without a stack trace.
 *
 * @param component Its arguments override the experiment, so errors name it instead of `--set`
 */
export function throwForPulumi(error: unknown, component?: string): never {
  throw errorForPulumi(error, component);
}

/** Returns the error that {@link throwForPulumi} throws. */
export function errorForPulumi(error: unknown, component = "orrery:set"): unknown {
  if (!isExpectedError(error)) return error;
  const origins = new Map([...settingOfOption, ["--set", component]]);
  const message = messageOf(error).replaceAll(/^--[a-z-]+/gm, (option) => origins.get(option) ?? option);
  // The error rejects every output. For each of them, Pulumi would prefix the message, and Node.js would print a warning.
  process.off("rejectionHandled", ignore).on("rejectionHandled", ignore);
  const failure = Object.assign(new pulumi.RunError(message), { cause: error, stack: message });
  return Object.defineProperty(failure, "message", { get: () => message, set: ignore });
}
