import * as pulumi from "@pulumi/pulumi";
import { knownValue } from "../../pulumi-internals/outputs.ts";
import { EnvironmentError, InputError, messageOf, RunFailure } from "../../schema/errors.ts";

export interface ComponentSteps<Data> {
  /** Declares the children, once the component's dependencies exist. The outputs come from its result. */
  declare(component: pulumi.ComponentResource): Promise<Data>;
  /** Holds back the resources that depend on the component, and fails the update if it throws. */
  finish?(data: Data, component: pulumi.ComponentResource): Promise<void>;
}

/** A component that must wait for its inputs, the stack's state or the cluster before it can declare its children. */
export class AsyncComponent<Data> extends pulumi.ComponentResource {
  readonly #declared: Promise<Data>;
  readonly #finished: Promise<unknown>;

  constructor(type: string, name: string, steps: ComponentSteps<Data>, opts?: pulumi.ComponentResourceOptions) {
    super(type, name, {}, opts);
    const fail = (error: unknown) => throwForPulumi(error, name);
    this.#declared = knownValue(this.urn)
      .then(() => steps.declare(this))
      .catch(fail);
    this.#finished = this.#declared.then((data) => steps.finish?.(data, this)).catch(fail);
  }

  /** Returns what a component has declared, once it has finished. */
  static async finished<Data>(component: AsyncComponent<Data>): Promise<Data> {
    await component.#finished;
    return await component.#declared;
  }

  /** Pulumi waits for this method before it registers a resource that depends on the component. */
  protected override async initialize(): Promise<void> {
    await undefined; // The constructor of the base class calls it before the fields exist.
    await this.#finished;
  }

  protected output<Value>(select: (data: Data) => pulumi.Input<Value>): pulumi.Output<Value> {
    return pulumi.output(this.#declared.then(select)) as pulumi.Output<Value>;
  }

  /** The pending registration also keeps the program from ending before the children are declared. */
  protected publish(outputs: pulumi.Inputs): void {
    this.registerOutputs(this.#finished.then(() => outputs));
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
export function throwForPulumi(error: unknown, component = "orrery:set"): never {
  if (![InputError, EnvironmentError, RunFailure].some((type) => error instanceof type)) throw error;
  const origins = new Map([...settingOfOption, ["--set", component]]);
  const message = messageOf(error).replaceAll(/^--[a-z-]+/gm, (option) => origins.get(option) ?? option);
  // The error rejects every output. For each of them, Pulumi would prefix the message, and Node.js would print a warning.
  process.off("rejectionHandled", ignore).on("rejectionHandled", ignore);
  const failure = Object.assign(new pulumi.RunError(message), { cause: error, stack: message });
  throw Object.defineProperty(failure, "message", { get: () => message, set: ignore });
}
