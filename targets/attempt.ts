import { EnvironmentError } from "../schema/errors.ts";
import type { Check } from "../toolchain/doctor.ts";

/** The result of a probe: a description if it passed, or a description and a suggested fix if it failed. */
type Looked = string | { readonly found: string; readonly fix: string };

/**
 * Runs a probe and returns its result as a check. An EnvironmentError becomes a failed check, and any other error is
 * rethrown.
 */
export async function attempt(name: string, needed: string, look: () => Promise<Looked>): Promise<Check> {
  try {
    const looked = await look();
    return typeof looked === "string"
      ? { name, status: "ok", found: looked, needed, fix: "" }
      : { name, status: "fail", found: looked.found, needed, fix: looked.fix };
  } catch (error) {
    if (!(error instanceof EnvironmentError)) throw error;
    return { name, status: "fail", found: error.what, needed, fix: error.fix };
  }
}
