import { messageOf } from "../schema/errors.ts";
import { exec } from "./exec.ts";

/** The remedies where {@link userNamespaceRefusal} is one. */
export const userNamespaceFix =
  "Allow it (Ubuntu: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0), build as root, or name images with --image.";

/**
 * Images are built in a user namespace where the user is not root. Ubuntu refuses rights in one to programs that have no
 * AppArmor profile, such as a buildah that was unpacked and not installed.
 *
 * @returns what the system says when it refuses
 */
export async function userNamespaceRefusal(): Promise<string | undefined> {
  if (process.platform !== "linux" || process.getuid?.() === 0) return undefined;
  const useRights = ["unshare", "--mount", "true"];
  const tried = exec("unshare", ["--user", "--map-root-user", ...useRights]);
  return await tried.then(
    ({ code, stderr }) => (code === 0 ? undefined : stderr.trim() || `unshare exited with ${code}`),
    messageOf, // it is not there
  );
}
