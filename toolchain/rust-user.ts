import { homedir } from "node:os";
import { delimiter, join } from "node:path";
import { type ExecOptions, exec } from "./exec.ts";
import { isExecutable } from "./find-program.ts";

/** The folder of rustup's programs, below that of the user. */
const inHome = ".cargo/bin";

/** Whom cargo runs as. */
export interface RustUser extends Required<Pick<ExecOptions, "env">>, Pick<ExecOptions, "uid" | "gid"> {
  /** Home folder of the user who called sudo, whose cargo it is; absent where it is this user's own. */
  readonly home?: string;
}

/**
 * rustup installs Rust for one user, below the home folder. Under sudo, which takes that off PATH, cargo runs as the user
 * who called it: there it finds its toolchain, and no file of root's is left.
 */
export async function rustUser(environment: NodeJS.ProcessEnv): Promise<RustUser> {
  // A panic in rustup, cargo or a build script is told in its own words; the frames below it help nobody here.
  const env = { ...environment, RUST_BACKTRACE: "0" };
  const { SUDO_UID: uid = "0", HOME = homedir() } = environment;
  if (process.getuid?.() !== 0 || uid === "0") return { env };
  const [, , , gid, , home = ""] = (await exec("getent", ["passwd", uid], { env })).stdout.trim().split(":");
  const cargo = (folder: string) => isExecutable(join(folder, inHome, "cargo"));
  const isOwn = home === "" || (HOME !== home && (await cargo(HOME)));
  if (isOwn || !(await cargo(home))) return { env };
  const PATH = [join(home, inHome), environment.PATH].join(delimiter);
  return { env: { ...env, PATH, HOME: home }, uid: Number(uid), gid: Number(gid), home };
}
