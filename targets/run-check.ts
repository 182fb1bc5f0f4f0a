import { EnvironmentError } from "../schema/errors.ts";
import type { Check } from "../toolchain/doctor.ts";

/** The result of a probe: a description if it passed, or a description and a suggested fix if it failed. */
type ProbeResult = string | { readonly found: string; readonly fix: string };

/**
 * Runs a probe and returns its result as a check. An EnvironmentError becomes a failed check, and any other error is
 * rethrown.
 */
export async function runCheck(name: string, needed: string, probe: () => Promise<ProbeResult>): Promise<Check> {
  try {
    const result = await probe();
    return typeof result === "string"
      ? { name, status: "ok", found: result, needed, fix: "" }
      : { name, status: "fail", found: result.found, needed, fix: result.fix };
  } catch (error) {
    if (!(error instanceof EnvironmentError)) throw error;
    return { name, status: "fail", found: error.what, needed, fix: error.fix };
  }
}
