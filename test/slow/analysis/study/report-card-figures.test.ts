import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { toLoadedRun } from "../../../../analysis/compare/runs.ts";
import { ResultsDatabase } from "../../../../analysis/sql/database.ts";
import { namedQueries } from "../../../../analysis/sql/queries.ts";
import { studyTableFile } from "../../../../analysis/study/folders.ts";
import { studyText } from "../../../../analysis/study/outcome.ts";
import { renderStudy } from "../../../../analysis/study/page.ts";
import { reportCardSuite } from "../../../../analysis/study/report-card-formats.ts";
import { renderStudyMarkdown, writeStudyReports } from "../../../../analysis/study/reports.ts";
import { scenarioDetailsOf } from "../../../../analysis/study/scenario-details.ts";
import { assembledImage } from "../../../../schema/images/assembled-image.ts";
import { folderImage } from "../../../../schema/images/folder-image.ts";
import { type StudyRun, studyRecordSchema, studyRecordVersion } from "../../../../schema/study/record.ts";
import { temporaryFolder } from "../../../support/results/analysed-run.ts";
import { analyseCorpusRun } from "../../../support/verdicts/corpus.ts";

/** Returns a real run as that of a scenario, optionally with another image in all containers. */
async function runOf(scenario: string, archive: string, image?: string) {
  const analysis = await analyseCorpusRun(archive);
  const { summary, data } = analysis;
  if (data.spec === null) throw new Error(`${archive} has no spec`);
  for (const container of summary.members?.pods.flatMap(({ containers }) => containers) ?? [])
    container.image = image ?? container.image;
  if (summary.environment) summary.environment.commit = { id: "a".repeat(40), hasChanges: true };
  return {
    run: summary.run,
    settings: { scenario },
    verdict: summary.verdict,
    against: [],
    objectives: [],
    tookMs: null,
    deployed: false,
    details: scenarioDetailsOf(summary, data.spec),
    record: toLoadedRun(analysis).record,
  };
}

const cardOf = (runs: StudyRun[], haltMetric = "finality_gap") =>
  studyRecordSchema.parse({
    schema: studyRecordVersion,
    study: "check",
    id: "1",
    experiment: "chain",
    digest: "",
    vary: {},
    repeat: 1,
    scenarios: runs.map(({ settings }) => ({ name: settings.scenario, description: "a scenario" })),
    haltMetric,
    runs,
    current: null,
  });

const baseline = await runOf("no-fault", "card-cometbft/no-fault", "example/node:v1.2");
const downtime = await runOf("long-downtime", "card-cometbft/long-downtime", "example/node:v1.2");
const lossy = await runOf("restart-all", "liveness/cometbft-heartbeat");

test("the query report-card has the verdict, the longest halt and the losses of each run", async () => {
  const folder = await temporaryFolder();
  await mkdir(folder, { recursive: true });
  await writeStudyReports(folder, { ...cardOf([lossy]), vary: { scenario: ["restart-all"] } });
  const database = await ResultsDatabase.open([], [join(folder, studyTableFile)]);
  onTestFinished(() => database.close());
  const { columns, rows } = await database.query(namedQueries["report-card"].sql);
  expect(Object.fromEntries(columns.map((name, at) => [name, rows[0]?.[at]]))).toMatchObject({
    scenario: "restart-all",
    run: lossy.run,
    verdict: lossy.verdict,
    finality_gap: expect.any(Number),
    lost_transactions: 5,
  });
});

test("every format of a card has the program, the load, the block time, and the duration and losses of a fault", () => {
  const card = cardOf([baseline, lossy]);
  const formats = [
    studyText(card),
    renderStudy(card),
    renderStudyMarkdown(card),
    JSON.stringify(reportCardSuite(card)),
  ];
  for (const text of formats.map((format) => format.replaceAll(/\s+|&nbsp;/g, " "))) {
    expect(text).toContain("Program: example/node:v1.2");
    expect(text).toMatch(/Commit: a+-dirty/);
    expect(text).toContain("Load: send at 10/s");
    expect(text).toMatch(/Block time: 1\.\d+ s without a fault/);
    expect(text).toContain("18.9 s");
    expect(text).toContain("The chain lost 5 of 204 acknowledged transactions.");
  }
  expect(studyText(card)).toMatch(/restart-all +18\.9 s +21\.6 s +5\n/);
});

test("the setup names scenarios only if they differ", () => {
  expect(studyText(cardOf([baseline, downtime]))).toContain("\nNetwork: 4 members\nLoad: send at 10/s\n");
  expect(studyText(cardOf([baseline, lossy]))).toContain("Load: send at 10/s in no-fault; send at 5/s in restart-all");
});

test.each([
  [
    assembledImage({ go: ["example.com/cli@v1.2.0", "example.com/bft@v0.4.0"] }),
    "example.com/cli@v1.2.0 + example.com/bft@v0.4.0",
  ],
  [assembledImage({ packages: ["etcd-server"] }), "etcd-server"],
  [folderImage("nodes/kv"), "nodes/kv"],
])("the image %s is named by its sources and its digest", async (name, sources) => {
  const { details } = await runOf("no-fault", "card-cometbft/no-fault", `orrery.dev/${name}:0123456789ab`);
  expect(details.programs.map((text) => text.split(/ \(sha256:\w{12}\)$/))).toEqual([[sources, ""]]);
});

test("the card of a store counts lost writes, unless no property of that checker was decided", async () => {
  const run = await runOf("restart-all", "card-kv/restart-all");
  expect(studyText(cardOf([run], "halt"))).toMatch(/fault lasted +longest halt +writes lost\n/);
  const unproved = { ...run, details: { ...run.details, unprovedCheckers: ["durability"] } };
  expect(studyText(cardOf([unproved], "halt"))).not.toContain("writes lost");
});

test("an older record still shows its halts and losses, and an invalid row shows none", () => {
  const { details: _, ...older } = lossy;
  expect(studyText(cardOf([older]))).toMatch(/restart-all +21\.6 s +5\n/);
  expect(studyText(cardOf(Array(3).fill({ ...lossy, verdict: "invalid" })))).not.toContain("lost");
});

test("the setup names the saved network that the runs started from", async () => {
  const run = await runOf("no-fault", "safety/changed-saved-data");
  expect(studyText(cardOf([run]))).toMatch(/\nData: the network saved at \d{4}-/);
});
