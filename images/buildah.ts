import { existsSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { run } from "../toolchain/exec.ts";
import { sourceRoot } from "../toolchain/source-root.ts";

/** The path of a trust policy that requires no signatures, like the default policies of Debian and Fedora. */
export const unsignedPolicy = join(sourceRoot, "images/policy.json");

/**
 * The paths that buildah searches for a trust policy. If buildah was unpacked instead of installed, neither may exist.
 */
const policyPaths = ["/etc/containers/policy.json", join(homedir(), ".config/containers/policy.json")];

/**
 * Runs a buildah command.
 *
 * @param storage The options that select buildah's image storage
 */
export async function runBuildah(
  program: string,
  storage: readonly string[],
  [command = "", ...args]: readonly string[],
  signal: AbortSignal | undefined,
): Promise<string> {
  const needsPolicy = ["build", "pull", "push"].includes(command) && !policyPaths.some((path) => existsSync(path));
  const policy = needsPolicy ? ["--signature-policy", unsignedPolicy] : [];
  const env = { ...process.env, BUILDAH_ISOLATION: "chroot" };
  return await run(program, [...storage, command, ...policy, ...args], { env, signal });
}
