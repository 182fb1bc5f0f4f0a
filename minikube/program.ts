import { delimiter, join } from "node:path";
import { isExecutable } from "../toolchain/find-program.ts";
import { OrreryHome } from "../toolchain/home.ts";
import { locateTool, type ResolveOptions, resolveTools } from "../toolchain/toolchain.ts";

/** The user's own minikube, in whatever version, or else the one that was brought along; undefined when neither is there. */
export async function findMinikube(): Promise<string | undefined> {
  for (const folder of (process.env.PATH ?? "").split(delimiter).filter(Boolean)) {
    const program = join(folder, "minikube");
    if (await isExecutable(program)) return program;
  }
  const brought = await locateTool(OrreryHome.fromEnvironment(), "minikube", { environment: {} });
  return brought?.programs.minikube;
}

/** Brings minikube where the user has none. */
export async function ensureMinikube(options: Pick<ResolveOptions, "progress" | "signal">): Promise<void> {
  if ((await findMinikube()) === undefined) await resolveTools(OrreryHome.fromEnvironment(), ["minikube"], options);
}
