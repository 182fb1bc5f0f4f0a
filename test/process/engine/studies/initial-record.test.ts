import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { studyFolder, writeStudy } from "../../../../analysis/study/folders.ts";
import { initialRecord } from "../../../../engine/studies/initial-record.ts";
import { programDigests } from "../../../../engine/studies/program-digests.ts";
import { newStudyRecord } from "../../../../engine/studies/study.ts";
import { StudyRuns } from "../../../../engine/studies/study-runs.ts";
import { loadCheck } from "../../../../schema/study/load.ts";
import type { StudyRecord } from "../../../../schema/study/record.ts";
import { temporaryFolder } from "../../../support/toolchain.ts";

/** Stores an unfinished card of an experiment whose image has a local file. */
async function unfinishedCard(changes: Partial<StudyRecord> = {}) {
  const results = await temporaryFolder();
  const program = join(results, "node");
  await writeFile(program, "first build");
  const image = `{files: {/node: ${program}}}`;
  const study = await loadCheck("examples/custom.yaml", { "network.image": image }, { only: ["restart-all"] });
  const options = { target: "local", results };
  const programs = await programDigests([study.base], options);
  const current = { run: "interrupted", settings: {}, begun: new Date(0).toISOString() };
  const earlier = { ...newStudyRecord(study, new Date(0)), programs, current, wasDeployed: false, ...changes };
  await writeStudy(studyFolder(results, earlier), earlier);
  const resume = async (more = {}) => {
    const messages: string[] = [];
    const { record, claim } = await initialRecord(
      study,
      { ...options, ...more },
      { info: (text) => messages.push(text) },
    );
    const ownsNetwork = [claim.id, claim.formerIds].flat().includes(`${earlier.study}/${earlier.id}`);
    return { isResumed: record.id === earlier.id, ownsNetwork, message: messages.join() };
  };
  return { study, options, earlier, program, resume };
}

const restart = (reason: RegExp, ownsNetwork = true) => ({
  isResumed: false,
  ownsNetwork,
  message: expect.stringMatching(reason),
});

test("a card resumes only while its images have the same content", async () => {
  const { program, resume } = await unfinishedCard();
  await writeFile(program, "second build");
  expect(await resume()).toEqual(restart(/the image custom__node\S+ changed/));
  await writeFile(program, "first build");
  expect(await resume()).toEqual({ isResumed: true, ownsNetwork: true, message: "" });
  expect(await resume({ image: { driver: "example.org/driver@sha256:02" } })).toEqual(
    restart(/the image driver changed/),
  );
});

test("a record without programs opens, but its runs are not credited to the current build", async () => {
  const { resume } = await unfinishedCard({ programs: undefined });
  expect(await resume()).toEqual(restart(/an earlier version of Orrery/));
});

test("a changed experiment does not inherit a network that may be the user's", async () => {
  const { resume } = await unfinishedCard({ digest: "other", scenarios: [], current: null });
  expect(await resume()).toEqual(restart(/its text, a scenario or the version of Orrery changed/, false));
});

test("a rebuild between two runs stops the card", async () => {
  const { study, options, earlier, program } = await unfinishedCard();
  class WithoutCluster extends StudyRuns {
    override prepareRun = async () => ({}) as never;
  }
  const history = { claim: { id: "card" }, record: () => earlier, save: async () => expect.unreachable() };
  const runner = new WithoutCluster(study, options, {} as never, history);
  await writeFile(program, "second build");
  await expect(runner.execute({ run: "next", slot: 1, settings: {}, loaded: study.base })).rejects.toThrow(
    "mix two builds",
  );
});
