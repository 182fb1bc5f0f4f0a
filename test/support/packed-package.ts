import { join } from "node:path";
import { z } from "zod";
import { execute } from "./cli.ts";

/** Unsets the environment variables inherited from the parent npm process, which would make npm use this checkout. */
export function withoutNpmVariables(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const names = Object.keys(process.env).filter((name) => /^npm_/i.test(name) || name === "INIT_CWD");
  return { ...env, ...Object.fromEntries(names.map((name) => [name, undefined])) };
}

/** Packs this checkout into a folder, and returns the path of the archive. */
export async function packOrrery(folder: string, env: NodeJS.ProcessEnv): Promise<string> {
  const { stdout } = await execute("npm", ["pack", "--json", "--pack-destination", folder], { env });
  // npm 12 prints an object by package name, and older versions print an array.
  const [packed] = z.array(z.object({ filename: z.string() })).parse(Object.values(JSON.parse(stdout)));
  return join(folder, packed?.filename ?? "");
}
