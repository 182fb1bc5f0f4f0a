import * as pulumi from "@pulumi/pulumi";
import * as state from "@pulumi/pulumi/runtime/state.js";

/** This function gives a program its own runtime state. It is missing from the type declarations. */
export const { withLocalStorage } = state as unknown as { withLocalStorage<Result>(program: () => Result): Result };

/** Returns true in a unit test and while a program is rendered. It then has neither an engine nor a cluster. */
export const isMocked = (): boolean => "mocks" in Object(pulumi.runtime.getMonitor());

/** Waits until a hook is registered. The SDK has no public way to learn whether the registration succeeded. */
export const hookRegistration = (hook: pulumi.ResourceHook): Promise<void> => Object(hook).__registered;
