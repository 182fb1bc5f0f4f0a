/**
 * Builds the tools and images that every run of CI needs, with the compilers side by side. The suites would build them one
 * after another, and leave the processors idle during each download. Anything that is not listed here is built on demand.
 */
import "./support/register-checkers.ts";
import { imagesOf } from "../components/images.ts";
import { buildImages, compileAhead, toolsForImages } from "../images/build.ts";
import { installNpmProject } from "../images/npm-project.ts";
import { type ImageName, images, isImageName } from "../images/table.ts";
import { loadExperiment } from "../schema/load.ts";
import { OrreryHome } from "../toolchain/home.ts";
import { hasMemoryForTwoCompilers, runTaskGroup } from "../toolchain/parallel.ts";
import { lineProgress } from "../toolchain/progress.ts";
import { clusterTools, imageTools, pulumiTools, resolveTools } from "../toolchain/toolchain.ts";

const home = OrreryHome.fromEnvironment();
const progress = lineProgress((line) => process.stderr.write(`${line}\n`));

async function build(names: readonly ImageName[], signal: AbortSignal): Promise<void> {
  const tools = await resolveTools(home, [...imageTools, ...toolsForImages(names)], { progress, signal });
  await buildImages(home, tools, names, { progress, signal });
}

await home.prepare();
await runTaskGroup(undefined, async (start) => {
  const go = start(async (signal) => {
    await resolveTools(home, [...clusterTools, ...pulumiTools, "kubernetes-plugin"], { progress, signal });
    await build(["goquorum", "quorum-agent"], signal);
    const { experiment } = await loadExperiment("examples/cometbft.yaml");
    await build(imagesOf(experiment, false).filter(isImageName), signal);
  });
  if (!hasMemoryForTwoCompilers()) await go;
  const others = start(async (signal) => {
    await compileAhead(home, ["kv", "fault-agent"], { progress, signal });
    const [, ceramicPackages] = images.ceramic.parts;
    await installNpmProject(ceramicPackages, { home, signal });
    await build(["kv", "fault-agent", "driver", "shell", "ceramic", "kubo"], signal);
  });
  await Promise.all([go, others]);
});
