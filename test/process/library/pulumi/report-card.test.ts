/** The process of a report card. Its cluster is a stub, so no scenario runs. */

import { spawn } from "node:child_process";
import { existsSync, globSync } from "node:fs";
import { readFile, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { studyFolder, writeStudy } from "../../../../analysis/study/folders.ts";
import { createReporter } from "../../../../engine/events.ts";
import { chooseTarget } from "../../../../engine/run/prepare/target.ts";
import { describeTested } from "../../../../engine/run/tested/record.ts";
import { sessionOf } from "../../../../engine/session.ts";
import { initialRecord } from "../../../../engine/studies/initial-record.ts";
import { programDigests } from "../../../../engine/studies/program-digests.ts";
import type { runOrResumeStudy } from "../../../../engine/studies/run-or-resume.ts";
import { newStudyRecord } from "../../../../engine/studies/study.ts";
import { check, readExperiment } from "../../../../library/index.ts";
import type { ChildRequest } from "../../../../library/pulumi/card/child-process.ts";
import { runCardInChild } from "../../../../library/pulumi/card/child-process.ts";
import { executeCard } from "../../../../library/pulumi/card/execute.ts";
import { withoutActions } from "../../../../library/pulumi/card/study.ts";
import { mapImages } from "../../../../schema/images/image-places.ts";
import { loadExperiment } from "../../../../schema/load.ts";
import { temporaryFolder } from "../../../support/toolchain.ts";

const session = sessionOf(createReporter(() => undefined));
const chain = "test/e2e/aging-chain.yaml";

async function requestFor(files: string | string[], changes = {}, more: { pin?: string; trigger?: number } = {}) {
  const loaded = await loadExperiment(files, { name: "card", ...changes });
  const options = { target: "local", image: {}, targetOption: {}, results: await temporaryFolder() };
  const pins: Record<string, string> = more.pin === undefined ? {} : { network: more.pin };
  const experiment = mapImages(withoutActions(loaded), (image, place) => pins[place] ?? image);
  const tested = await describeTested(experiment, await chooseTarget(options), { inputs: more.trigger });
  const content = { source: loaded.source, file: loaded.files[0] ?? "", pins, selection: { only: ["no-fault"] } };
  return { ...content, tested, options, network: "card", config: undefined, kubeconfig: undefined };
}

/** Takes the place of the engine, and records the programs as a study does. */
const recordOnly: typeof runOrResumeStudy = async (study, _, options) => {
  const [first = study.base, ...others] = study.points.map(({ loaded }) => loaded);
  const programs = await programDigests([first, ...others], options);
  return { record: { ...newStudyRecord(study, new Date(0)), programs }, page: "study.html", kept: undefined };
};

describe("the content of a card", () => {
  test.each([
    [["examples/kv.yaml"]],
    [["examples/cometbft.yaml"]],
    [["test/e2e/upgrade-chain.yaml"]],
    [["test/fixtures/keramik/small.yaml", "test/fixtures/keramik/basic.yaml"]],
  ])("is that of its key for %s, without the images of upgrades", async (files) => {
    vi.stubEnv("ORRERY_OFFLINE", "1");
    const { images } = await executeCard(await requestFor(files), session, recordOnly);
    expect(Object.keys(images).filter((place) => place.startsWith("actions"))).toEqual([]);
  });

  test("has the pinned image in every scenario", async () => {
    const pin = `example.org/node:1@sha256:${"1".repeat(64)}`;
    const request = await requestFor(chain, { "network.image": "example.org/node:1" }, { pin });
    let networks: unknown[] = [];
    const { images } = await executeCard(
      { ...request, selection: { only: ["restart-one"] } },
      session,
      (study, ...rest) => {
        networks = study.points.map(({ settings }) => study.experimentWith(settings).experiment.network);
        return recordOnly(study, ...rest);
      },
    );
    expect(networks).toMatchObject([{ image: pin }, { image: pin }]);
    expect(images).toEqual({ network: pin });
  });

  test("gets no verdict if the study has tested another build, even if the first one is back", async () => {
    const program = join(await temporaryFolder(), "node");
    await writeFile(program, "first build");
    const request = await requestFor(chain, { "network.image": `{files: {/node: ${program}}}` });
    const onAnotherBuild: typeof runOrResumeStudy = async (...args) => {
      await writeFile(program, "second build");
      return await recordOnly(...args).finally(() => writeFile(program, "first build"));
    };
    await expect(executeCard(request, session, onAnotherBuild)).rejects.toThrow(
      /the image \S+ changed during the update/,
    );
    await writeFile(program, "second build");
    await expect(executeCard(request, session, recordOnly)).rejects.toThrow(
      /the image network changed during the update/,
    );
  });
});

test("an interrupted card is resumed only for the same key", async () => {
  const results = await temporaryFolder();
  const ids: string[] = [];
  for (const trigger of [1, 1, 2, 1]) {
    const request = await requestFor(chain, {}, { trigger });
    const interrupt: typeof runOrResumeStudy = async (study, _, options) => {
      const { record } = await initialRecord(study, options, session.reporter);
      const id = ids.includes(record.id) ? record.id : `card-${ids.length}`;
      ids.push(id);
      await writeStudy(studyFolder(results, { ...record, id }), { ...record, id });
      throw new Error("interrupted");
    };
    const options = { ...request.options, results };
    await expect(executeCard({ ...request, options }, session, interrupt)).rejects.toThrow("interrupted");
  }
  expect(ids).toEqual(["card-0", "card-0", "card-2", "card-3"]);
});

describe("the process of a card", () => {
  /** The project's configuration is evaluated in that process, so it can observe it. */
  async function requestWithConfig(code: string): Promise<ChildRequest & { home: string; observed: string }> {
    const home = await temporaryFolder();
    vi.stubEnv("ORRERY_HOME", home);
    vi.stubEnv("ORRERY_OFFLINE", "1");
    const config = join(home, "orrery.config.js");
    const observed = join(home, "observed.json");
    await writeFile(
      config,
      `import { readFileSync, writeFileSync } from "node:fs";
      import { projectFolder } from ${JSON.stringify(resolve("engine/network/pulumi/project.ts"))};
      const write = (value) => writeFileSync(${JSON.stringify(observed)}, JSON.stringify(value));
      ${code}
      export default {};`,
    );
    const request = await requestFor(chain);
    // The kubeconfig has no context, so the engine stops before it contacts any cluster.
    const options = { ...request.options, target: "context", context: "absent" };
    const tested = await describeTested(
      (await loadExperiment(chain, { name: "card" })).experiment,
      await chooseTarget(options),
      {},
    );
    return { ...request, options, tested, config, kubeconfig: "kind: Config\n", home, observed };
  }

  test("gets none of Pulumi's variables, keeps its stacks in Orrery's home, and returns the engine's error", async () => {
    for (const name of ["PULUMI_BACKEND_URL", "PULUMI_NODEJS_STACK", "ORRERY_BACKEND_URL"]) vi.stubEnv(name, "mine");
    const request = await requestWithConfig(`process.on("exit", () => write({
      variables: Object.keys(process.env).filter((name) => process.env[name] === "mine"),
      cwd: process.cwd(),
      projectFolder,
      kubeconfig: readFileSync(process.env.KUBECONFIG, "utf8"),
    }));`);
    await expect(runCardInChild(request, session)).rejects.toThrow(/absent/);
    expect(JSON.parse(await readFile(request.observed, "utf8"))).toEqual({
      variables: [],
      cwd: process.cwd(),
      projectFolder: join(request.home, "cards"),
      kubeconfig: request.kubeconfig,
    });
    expect(globSync(join(request.home, "cards/*.kubeconfig"))).toEqual([]);
  });

  test("reports a crash with its output", async () => {
    const request = await requestWithConfig('console.error("out of luck"); process.exit(7);');
    await expect(runCardInChild(request, session)).rejects.toThrow(/ended with code 7.*out of luck/s);
  });

  test("ends in order if the program is killed", async () => {
    const request = await requestWithConfig(`process.on("exit", () => write({ isConnected: process.connected }));
      process.kill(process.ppid, "SIGKILL");`);
    const program = `import { runCardInChild } from ${JSON.stringify(resolve("library/pulumi/card/child-process.ts"))};
      await runCardInChild(${JSON.stringify(request)}, { reporter: { emit() {} } });`;
    const parent = spawn(process.execPath, ["--input-type=module", "--eval", program], { stdio: "ignore" });
    onTestFinished(() => void parent.kill());
    await expect.poll(() => existsSync(request.observed), { timeout: 60_000 }).toBe(true);
    expect(parent.signalCode).toBe("SIGKILL");
    expect(globSync(join(request.home, "cards/*.kubeconfig"))).toEqual([]);
  });
});

test("`check` reads Keramik's Simulation in addition to its Network", async () => {
  const folder = await temporaryFolder();
  const simulation = join(folder, "basic.yaml");
  await writeFile(simulation, await readFile("test/fixtures/keramik/basic.yaml"));
  const loaded = await readExperiment(["test/fixtures/keramik/small.yaml", simulation]);
  await writeFile(simulation, "kind: [");
  await expect(check(loaded, { only: ["unknown"] })).rejects.toThrow(simulation);
});
