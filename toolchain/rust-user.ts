import { homedir } from "node:os";
import { delimiter, join } from "node:path";
import { type ExecOptions, exec } from "./exec.ts";
import { isExecutable } from "./find-program.ts";

/** The folder of rustup's programs, relative to the user's home folder. */
const cargoBinFolder = ".cargo/bin";

/** The user and environment that cargo runs with. */
export interface RustUser extends Required<Pick<ExecOptions, "env">>, Pick<ExecOptions, "uid" | "gid"> {
  /** The home folder of the user who invoked sudo. It is absent if cargo runs as the current user. */
  readonly home?: string;
}

/**
 * Returns the user and environment for running cargo. rustup installs Rust in a user's home folder, which sudo removes
 * from PATH. Under sudo, cargo therefore runs as the invoking user, so that it finds its toolchain and leaves no
 * root-owned files.
 */
export async function rustUser(environment: NodeJS.ProcessEnv): Promise<RustUser> {
  // If rustup, cargo or a build script panics, the message is enough and a backtrace would only add noise.
  const env = { ...environment, RUST_BACKTRACE: "0" };
  const { SUDO_UID: uid = "0", HOME = homedir() } = environment;
  if (process.getuid?.() !== 0 || uid === "0") return { env };
  const [, , , gid, , home = ""] = (await exec("getent", ["passwd", uid], { env })).stdout.trim().split(":");
  const cargo = (folder: string) => isExecutable(join(folder, cargoBinFolder, "cargo"));
  const usesCurrentUser = home === "" || (HOME !== home && (await cargo(HOME)));
  if (usesCurrentUser || !(await cargo(home))) return { env };
  const PATH = [join(home, cargoBinFolder), environment.PATH].join(delimiter);
  return { env: { ...env, PATH, HOME: home }, uid: Number(uid), gid: Number(gid), home };
}
