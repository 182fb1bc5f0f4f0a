import { readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { isStudy } from "../../schema/study/study.ts";

/** An experiment that reproduces a published bug. */
export interface KnownBug {
  /** The name of the file and of the experiment. */
  readonly name: string;
  readonly file: string;
  /** The URL of the bug report. */
  readonly source: string;
  /** The argument of `--set` that selects the fixed version or the safe setting. */
  readonly fixed: string;
}

/** Reads the `Source:` and `Fixed:` comments of the experiments in a folder. */
export function knownBugs(folder = "examples/known-bugs"): KnownBug[] {
  return readdirSync(folder)
    .filter((name) => name.endsWith(".yaml"))
    .flatMap((name) => {
      const file = join(folder, name);
      const text = readFileSync(file, "utf8");
      if (isStudy(text)) return [];
      const source = /^# Source: (\S+)$/m.exec(text)?.[1];
      const fixed = /^# Fixed: --set '(.+)'$/m.exec(text)?.[1];
      if (source === undefined || fixed === undefined)
        throw new Error(`${file} needs the comments "# Source: <URL>" and "# Fixed: --set '<path>=<value>'".`);
      return { name: basename(name, ".yaml"), file, source, fixed };
    });
}
