/** Connects the components to the simulated cluster. Only the load, the image builds and the start of the cluster are replaced. */

import { registerHooks } from "node:module";
import { exportWithHole, holes } from "./holes.ts";

const root = new URL("../../../", import.meta.url).href;
const exportFrom = (file: string, name: string) => `export { ${name} } from "${new URL(file, import.meta.url)}";`;

/** The exports that override those of a module. */
const replacements = new Map([
  ["engine/run/execute.ts", exportFrom("load.ts", "executeOnHost")],
  ["local/connection.ts", exportFrom("local-target.ts", "localModule")],
  ["local/cluster/index.ts", exportFrom("local-target.ts", "awaitClusterStatus")],
]);
for (const [title, { module }] of Object.entries(holes))
  replacements.set(module, exportWithHole(title, `${root}${module}?original`));

registerHooks({
  load(url, context, next) {
    const exports = replacements.get(url.slice(root.length));
    if (exports === undefined) return next(url, context);
    return { format: "module", source: `export * from "${url}?original"; ${exports}`, shortCircuit: true };
  },
});
