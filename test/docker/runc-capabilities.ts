/**
 * Removes CAP_SYS_RESOURCE from the file given as the argument, which is a container's `config.json` or a process
 * specification. If root lacks this capability, runc refuses to start a process that requests it. See
 * docs/decisions/0011-kind-node-image.md.
 */
import { readFileSync, writeFileSync } from "node:fs";

interface Process {
  readonly capabilities?: Record<string, string[]>;
}

const [, , file = ""] = process.argv;
const description = JSON.parse(readFileSync(file, "utf8")) as Process & { readonly process?: Process };
const sets = (description.process ?? description).capabilities ?? {};
for (const name of Object.keys(sets)) {
  sets[name] = (sets[name] ?? []).filter((capability) => capability !== "CAP_SYS_RESOURCE");
}
writeFileSync(file, JSON.stringify(description));
