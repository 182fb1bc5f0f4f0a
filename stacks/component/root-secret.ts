/** The root secret of a network whose program does not pass one. */

import { randomBytes } from "node:crypto";
import * as pulumi from "@pulumi/pulumi";
import { isRootSecret } from "../../components/kubernetes/identity.ts";
import type { Program } from "../../components/kubernetes/program.ts";
import { isMocked } from "../../pulumi-internals/runtime.ts";
import type { StateResources } from "../../pulumi-internals/stack-state.ts";
import { EnvironmentError } from "../../schema/errors.ts";
import { sampleSecret } from "../sample.ts";
import { dataInState, rootSecretName } from "./network-state.ts";

/**
 * Generates a root secret for a new network, and stores it in a Secret from which later updates read it.
 *
 * @param keepsData False if the update starts on empty volumes, which a lost root secret does not prevent
 */
export function rootSecretKeeper(
  state: StateResources,
  keepsData: boolean,
): (program: Program) => pulumi.Output<string> {
  const value = isMocked() ? sampleSecret : storedOrNewRootSecret(state, keepsData);
  return (program) => {
    const secret = program.secret(rootSecretName, rootSecretName, { value: pulumi.secret(value) });
    // No key may exist before the secret that it is derived from is stored.
    return pulumi.secret(secret.urn.apply(() => value));
  };
}

export function storedRootSecret(state: StateResources): string | undefined {
  const stored = dataInState(state, "Secret", rootSecretName);
  return stored && Buffer.from(stored.value ?? "", "base64").toString();
}

function storedOrNewRootSecret(state: StateResources, keepsData: boolean): string {
  const stored = storedRootSecret(state);
  const hasMembers = keepsData && state.some(({ type }) => type.endsWith(":StatefulSet"));
  if (stored === undefined && !hasMembers) return randomBytes(32).toString("hex");
  if (stored !== undefined && isRootSecret(stored)) return stored;
  throw new EnvironmentError(
    "The stack's state lacks the root secret of the deployed network.",
    "Pass the secret that it was deployed with as `rootSecret`, or set `discardData` to a new value, which deletes its data.",
  );
}
