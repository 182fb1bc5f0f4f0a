/** Prints what identifies a run of the experiment file in the first argument, from a process of its own. */
import "./register-checkers.ts";
import { dirname, join, resolve } from "node:path";
import { imagesOf } from "../../components/images.ts";
import { loadConfig } from "../../components/system-package.ts";
import { chooseTarget } from "../../engine/run/prepare/target.ts";
import { portableExperiment } from "../../engine/run/tested/portable-experiment.ts";
import { digestsOf } from "../../engine/run/tested/program-digests.ts";
import { imageReferences } from "../../images/archives.ts";
import { isImageName } from "../../images/table.ts";
import { loadExperiment } from "../../schema/load.ts";
import { OrreryHome } from "../../toolchain/home.ts";

const [file = ""] = process.argv.slice(2);
await loadConfig(join(dirname(resolve(file)), "orrery.config.mjs"));
const { experiment } = await loadExperiment(file);
const references = await imageReferences(OrreryHome.fromEnvironment(), imagesOf(experiment, false).filter(isImageName));
const digests = await digestsOf(experiment, await chooseTarget({ target: "local" }));
console.log(JSON.stringify({ digests, experiment: portableExperiment(experiment), images: [...references.values()] }));
