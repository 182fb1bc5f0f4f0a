import { messageOf } from "../schema/errors.ts";
import { exec } from "./exec.ts";

/** The suggested fix if {@link userNamespaceProblem} reports a problem. */
export const userNamespaceFix =
  "Allow it (Ubuntu: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0), build as root, or name images with --image.";

/**
 * Tests whether a non-root user can use a user namespace, which image builds require. Ubuntu denies capabilities in a
 * user namespace to programs without an AppArmor profile, such as an unpacked buildah.
 *
 * @returns the system's error message, or undefined if user namespaces work or are not needed
 */
export async function userNamespaceProblem(): Promise<string | undefined> {
  if (process.platform !== "linux" || process.getuid?.() === 0) return undefined;
  const privilegedCommand = ["unshare", "--mount", "true"];
  const tried = exec("unshare", ["--user", "--map-root-user", ...privilegedCommand]);
  return await tried.then(
    ({ code, stderr }) => (code === 0 ? undefined : stderr.trim() || `unshare exited with ${code}`),
    messageOf, // This handles a missing `unshare` program.
  );
}
