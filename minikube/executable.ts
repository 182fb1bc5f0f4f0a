import { delimiter, join } from "node:path";
import { isExecutable } from "../toolchain/find-program.ts";
import { OrreryHome } from "../toolchain/home.ts";
import { locateTool, type ResolveOptions, resolveTools } from "../toolchain/toolchain.ts";

/**
 * Returns the path of minikube on PATH, in any version, or else of the copy that Orrery installed. Returns undefined if
 * neither exists.
 */
export async function findMinikube(): Promise<string | undefined> {
  for (const folder of (process.env.PATH ?? "").split(delimiter).filter(Boolean)) {
    const program = join(folder, "minikube");
    if (await isExecutable(program)) return program;
  }
  const installed = await locateTool(OrreryHome.fromEnvironment(), "minikube", { environment: {} });
  return installed?.programs.minikube;
}

/** Installs minikube into the cache if it cannot be found. */
export async function ensureMinikube(options: Pick<ResolveOptions, "progress" | "signal">): Promise<void> {
  if ((await findMinikube()) === undefined) await resolveTools(OrreryHome.fromEnvironment(), ["minikube"], options);
}
