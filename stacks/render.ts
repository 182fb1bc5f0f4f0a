import { setImmediate as nextTurn } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import { setLocalMocks, waitForRPCs, withLocalStorage } from "../pulumi-internals/runtime.ts";
import { signatureKey } from "../pulumi-internals/state-fields.ts";
import { withUncaughtErrors } from "../pulumi-internals/uncaught-errors.ts";

/** A resource registered by a Pulumi program that ran against mocks, without an engine or a cluster. */
export interface RenderedResource {
  /** Type token, e.g. `kubernetes:core/v1:Service`. */
  readonly type: string;
  /** The logical Pulumi name. `urn` also includes the types of the resource's parents. */
  readonly name: string;
  readonly urn: string;
  readonly custom: boolean;
  /** Inputs with secrets unwrapped. */
  readonly inputs: Readonly<Record<string, unknown>>;
  /** Paths of the inputs that are secret. */
  readonly secrets: readonly string[];
  /** The paths of the inputs that are not updated after the resource is created (`ignoreChanges`). */
  readonly kept?: readonly string[];
}

/**
 * Runs a Pulumi program against mocks and returns every resource that it would create, in registration order. No
 * cluster or provider is contacted, so any call to a provider function fails.
 *
 * @param mockOutputs Returns the provider's outputs for a created resource. If given, IDs and outputs are known values.
 * @param mockExisting Returns the state of an existing resource that the program only reads. Such resources are not in
 * the result.
 */
export async function render(
  build: () => void | Promise<void>,
  mockOutputs?: (type: string) => Readonly<Record<string, unknown>>,
  mockExisting?: (type: string) => Readonly<Record<string, unknown>>,
): Promise<RenderedResource[]> {
  return await renderWith(build, {
    stack: "render",
    isPreview: mockOutputs === undefined,
    resource: ({ type, id }) => ({ outputs: (id ? mockExisting : mockOutputs)?.(type) }),
  });
}

/** The responses of the engine and the providers to a rendered program. */
interface Mocks {
  readonly project?: string;
  readonly stack: string;
  readonly isPreview: boolean;
  /** Returns the state of a resource. The arguments have an `id` if the program only reads the resource. */
  resource(args: pulumi.runtime.MockResourceArgs): {
    readonly id?: string | undefined;
    readonly outputs?: object | undefined;
  };
}

/** Like {@link render}, with the given mocks. Calls may overlap with each other and with updates. */
export async function renderWith(build: () => void | Promise<void>, mocks: Mocks): Promise<RenderedResource[]> {
  const uncaught = Promise.withResolvers<never>();
  return await withUncaughtErrors(uncaught.reject, async () => {
    const rendered = withLocalStorage(() => registerResources(build, mocks));
    // Node.js reports unhandled rejections only at the end of a turn of the event loop.
    return await Promise.race([uncaught.promise, rendered.finally(nextTurn)]).finally(nextTurn);
  });
}

async function registerResources(build: () => void | Promise<void>, mocks: Mocks): Promise<RenderedResource[]> {
  const inputs = new Map<string, Record<string, unknown>>();
  const read = new Set<string>();
  const registrations: pulumi.ResourceTransformationArgs[] = [];
  await setLocalMocks(
    {
      newResource: (args) => {
        const { id = `${args.name}-id`, outputs } = mocks.resource(args);
        if (args.id) {
          read.add(`${args.type}\n${args.name}`);
          return { id: args.id, state: { ...outputs } };
        }
        inputs.set(`${args.type}\n${args.name}`, args.inputs);
        return { id, state: { ...args.inputs, ...outputs } };
      },
      call: (args) => {
        throw new Error(`render: the program calls ${args.token}, which only a provider can answer`);
      },
    },
    mocks.project ?? "orrery",
    mocks.stack,
    mocks.isPreview,
    "organization",
  );
  // The error is rethrown later, because throwing inside the program would leave Pulumi's promises unhandled.
  let failure: unknown;
  await pulumi.runtime.runInPulumiStack(async () => {
    pulumi.runtime.registerStackTransformation((registered) => {
      registrations.push(registered);
      return undefined;
    });
    try {
      await build();
    } catch (error) {
      failure = error;
    }
    return {};
  });
  await waitForRPCs();
  if (failure !== undefined) {
    throw failure;
  }
  const described = await Promise.all(registrations.map((registered) => toRenderedResource(registered, inputs)));
  return described.filter(({ type, name }) => !read.has(`${type}\n${name}`));
}

async function toRenderedResource(
  { resource, opts }: pulumi.ResourceTransformationArgs,
  inputs: ReadonlyMap<string, Record<string, unknown>>,
): Promise<RenderedResource> {
  const urn = await outputToPromise(resource.urn);
  const [, , qualifiedType = "", name = ""] = urn.replace(/^urn:pulumi:/, "").split("::");
  const type = qualifiedType.split("$").at(-1) ?? "";
  const secrets: string[] = [];
  const plain = unwrapSecrets(inputs.get(`${type}\n${name}`) ?? {}, "", secrets);
  return {
    type,
    name,
    urn,
    custom: pulumi.CustomResource.isInstance(resource),
    inputs: isRecord(plain) ? plain : {},
    secrets,
    ...(opts.ignoreChanges === undefined ? {} : { kept: opts.ignoreChanges }),
  };
}

function outputToPromise(output: pulumi.Output<string>): Promise<string> {
  return new Promise((resolve) => void output.apply(resolve));
}

function unwrapSecrets(value: unknown, path: string, secrets: string[]): unknown {
  if (Array.isArray(value)) {
    return value.map((item, index) => unwrapSecrets(item, `${path}[${index}]`, secrets));
  }
  if (!isRecord(value)) {
    return value;
  }
  if (signatureKey in value) {
    secrets.push(path);
    return unwrapSecrets(value.value, path, secrets);
  }
  return Object.fromEntries(
    Object.entries(value).map(([key, item]) => [
      key,
      unwrapSecrets(item, path === "" ? key : `${path}.${key}`, secrets),
    ]),
  );
}

/** Returns a resource's inputs for display, with secret values masked and their keys kept. */
export function withoutSecrets({ inputs, secrets }: RenderedResource): unknown {
  const hidden = new Set(secrets);
  const mask = (value: unknown, path: string, secret: boolean): unknown => {
    const inside = secret || hidden.has(path);
    if (Array.isArray(value)) {
      return value.map((item, index) => mask(item, `${path}[${index}]`, inside));
    }
    if (!isRecord(value)) {
      return inside ? "(secret)" : value;
    }
    return Object.fromEntries(
      Object.entries(value).map(([key, item]) => [key, mask(item, path === "" ? key : `${path}.${key}`, inside)]),
    );
  };
  return mask(inputs, "", false);
}

/** Returns the name of the Kubernetes object, or the Pulumi resource name if the object has none. */
export const objectName = ({ inputs: { metadata }, name }: RenderedResource): string =>
  isRecord(metadata) && "name" in metadata ? String(metadata.name) : name;

function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
