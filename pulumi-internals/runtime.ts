import { AsyncLocalStorage } from "node:async_hooks";
import * as pulumi from "@pulumi/pulumi";
import * as settings from "@pulumi/pulumi/runtime/settings.js";
import * as state from "@pulumi/pulumi/runtime/state.js";

/** These functions are missing from the type declarations. */
interface RuntimeInternals {
  /** Gives a program its own runtime state. */
  withLocalStorage<Result>(program: () => Result): Result;
  getStore(): { readonly supportsResourceHooks: boolean; readonly settings: { engine?: object } };
  /** Waits for the pending registrations of the current program. */
  waitForRPCs(): Promise<void>;
  /** Waits until the engine knows the transforms that the program has registered. */
  awaitStackRegistrations(): Promise<void>;
  /** Keeps the current program from ending until the returned function is called. */
  rpcKeepAlive(): () => void;
  _reset(): void;
}

const runtime = { ...state, ...settings } as unknown as RuntimeInternals;
export const { withLocalStorage, waitForRPCs, awaitStackRegistrations } = runtime;

/** Returns an object that identifies the current program, of which one process can run several. */
export const currentProgram = (): object => runtime.getStore();

/** Returns a parent for a resource that the dependents of that parent must not wait for. */
export const parentByUrn = (urn: string): pulumi.Resource => new (Object(pulumi).DependencyResource)(urn);

const accept = (_request: unknown, respond: () => void): void => respond();

/**
 * Fails the current program with the error that a promise resolves to. An inline program would not wait for that promise. It
 * would also report its end as a success before its error, upon which the engine deletes every resource that it has not declared.
 */
export async function failWith(pending: Promise<unknown>): Promise<void> {
  const letEnd = runtime.rpcKeepAlive();
  Object.assign(Object(pulumi.runtime.getMonitor()), { signalAndWaitForShutdown: accept });
  void Promise.reject(await pending); // Pulumi reports an unhandled rejection as the error of the program.
  setImmediate(letEnd);
}

/** The engine of a mocked program that runs inside a real one, which logs the same messages itself. */
const silentEngine = { log: accept, setRootResource: accept };

/**
 * Like `setMocks`, but only for the current program, which must have its own runtime state. `setMocks` also replaces the
 * process-wide connection to the engine. Once that is reset, a real program in this process connects again.
 */
export async function setLocalMocks(...args: Parameters<typeof pulumi.runtime.setMocks>): Promise<void> {
  const isSet = pulumi.runtime.setMocks(...args);
  withLocalStorage(runtime._reset);
  if (process.env.PULUMI_NODEJS_ENGINE) runtime.getStore().settings.engine = silentEngine;
  await isSet;
}

/** Returns true in a unit test and while a program is rendered. It then has neither an engine nor a cluster. */
export const isMocked = (): boolean => "mocks" in Object(pulumi.runtime.getMonitor());

/** The gRPC status for a method that the server does not have. */
const unimplemented = 12;

/**
 * Registers a resource hook. The SDK has no public way to learn whether the registration succeeded.
 *
 * @returns undefined if the CLI (before version 3.182) or the language host has no hooks
 */
export async function registerHook(
  name: string,
  callback: pulumi.ResourceHookFunction,
  options?: pulumi.ResourceHookOptions,
): Promise<pulumi.ResourceHook | undefined> {
  if (!runtime.getStore().supportsResourceHooks) return undefined;
  // The callback must run with the runtime state of its own program.
  const hook = new pulumi.ResourceHook(name, AsyncLocalStorage.bind(callback), options);
  try {
    await Object(hook).__registered;
    return hook;
  } catch (error) {
    if (Object(error).code === unimplemented) return undefined;
    throw error;
  }
}
