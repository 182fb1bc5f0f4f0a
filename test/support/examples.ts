import { readdirSync, readFileSync } from "node:fs";
import { isStudy } from "../../schema/study/study.ts";

/** The file names of the example experiments, excluding studies. */
export const examples: readonly string[] = readdirSync("examples")
  .filter((file) => /\.(ya?ml|ts)$/.test(file))
  .filter((file) => !isStudy(readFileSync(`examples/${file}`, "utf8")));
