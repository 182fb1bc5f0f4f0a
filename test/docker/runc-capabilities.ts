/**
 * Removes CAP_SYS_RESOURCE from the container (`config.json`) or process specification that the argument names. If root
 * lacks this capability, runc refuses to start a process that requests it. See decision 0011.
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
