import { writeFileSync } from "node:fs";
import { registerHooks } from "node:module";

/** Preload this module with `node --import` to write the names of all loaded npm packages to $LOADED_PACKAGES. */
const loaded = new Set<string>();
registerHooks({
  load(url, context, next) {
    const name = /.*\/node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(url)?.[1];
    if (name !== undefined) loaded.add(name);
    return next(url, context);
  },
});
process.on("exit", () => writeFileSync(process.env.LOADED_PACKAGES ?? "", [...loaded].sort().join("\n")));
