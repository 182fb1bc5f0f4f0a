import { expect, test } from "vitest";
import { findCaveats } from "../../../analysis/caveats.ts";
import type { BuiltInJudgement } from "../../../analysis/checkers/judgement.ts";
import { evaluateChecker } from "../../../analysis/checkers/properties.ts";
import { conclusion } from "../../../analysis/report/conclusion.ts";
import { chain as chainChecker } from "../../../checkers/chain/checker.ts";
import { type ChainRun, emptyFindings } from "../../../checkers/chain/judge/run.ts";
import { withChainFields } from "../../../checkers/chain/report/summary-fields.ts";
import type { Experiment } from "../../../schema/experiment.ts";
import { loadExperiment } from "../../../schema/load.ts";
import { analyseSimulatedRun, summaryWithOutage } from "../../support/results/analysed-run.ts";
import type { RunOptions } from "../../support/results/results.ts";

async function caveatsOfPass(options: RunOptions) {
  const { summary } = await analyseSimulatedRun(options);
  expect(summary.verdict).toBe("pass");
  return summary.caveats;
}

const outage = (fromMs: number, forMs: number): RunOptions => ({ outage: { fromMs, forMs, manner: "refused" } });

test("many failed operations are a caveat, unless a fault explains them", async () => {
  expect(await caveatsOfPass({ ...outage(2_000, 900), killAtMs: null })).toEqual([
    expect.stringMatching(/^2\d of 267 put operations failed$/),
  ]);
  expect(await caveatsOfPass(outage(2_000, 900))).toContainEqual(expect.stringContaining("failed outside the faults"));
  expect(await caveatsOfPass(outage(4_002, 900))).toBeUndefined();
  expect(await caveatsOfPass({ ...outage(2_000, 50), killAtMs: null })).toBeUndefined();
});

test("data that exceeds the declared size of its volume is a caveat", async () => {
  const withData = (mebibytes: number): RunOptions => ({
    editConductor: (conductor) => ({
      ...conductor,
      memory: [{ pod: "kv-1", uid: "uid-kv-1", samples: [], volumeBytes: mebibytes * 2 ** 20 }],
    }),
  });
  expect(await caveatsOfPass(withData(1_500))).toEqual([
    "kv-1 has 1,500 MiB of data on a volume of 1,024 MiB (network.storage)",
  ]);
  expect(await caveatsOfPass(withData(1_024))).toBeUndefined();
});

test("a crash that an objective allows is a caveat", async () => {
  const editConductor: RunOptions["editConductor"] = (conductor) => {
    const end = { container: "kv", atMs: (conductor.startAtMs ?? 0) + 3_000, reason: "Error", exitCode: 2 };
    const pods = conductor.members?.pods.map((pod, index) => (index === 0 ? { ...pod, ends: [end] } : pod));
    return { ...conductor, members: { ...conductor.members, pods } };
  };
  expect(await caveatsOfPass({ killAtMs: null, objectives: [{ metric: "restarts", max: 1 }], editConductor })).toEqual([
    "kv-0 crashed: container kv ended: Error, exit code 2 (allowed by an objective)",
  ]);
});

const lost = "3 transactions were lost";
const violations = [{ kind: "lost-transactions", cause: lost, text: "details" }];

test.each<[string, Partial<BuiltInJudgement>, object, string[]]>([
  [
    "an objective allows",
    { violations },
    { objectives: [{ metric: "lost_transactions", max: 5 }] },
    [`${lost} (lost_transactions is 3; allowed by an objective)`],
  ],
  ["is waived", { violations }, { waive: ["inclusion"] }, [`${lost} (lost_transactions is 3; inclusion is waived)`]],
  ["the checker tolerates", { tolerated: { inclusion: lost } }, {}, [lost]],
  ["is tolerated and waived", { tolerated: { inclusion: lost } }, { waive: ["inclusion"] }, [lost]],
  ["fails the run", { violations }, {}, []],
])(
  "damage that %s is a violation, and a caveat unless it fails the run",
  async (_, findings, requirements, caveats) => {
    const { completeRun } = await analyseSimulatedRun();
    const judgement = { metrics: { lost_transactions: 3 }, coverage: "", ...findings };
    const outcome = evaluateChecker(chainChecker, judgement, { objectives: [], ...requirements });
    expect(outcome.properties.find(({ name }) => name === "inclusion")?.state).toBe("violated");
    expect(findCaveats({ ...(completeRun ?? expect.fail()), checked: [outcome] })).toEqual(caveats);
  },
);

test("a pass states the start height of a chain only if its volumes were filled", async () => {
  const summary = { ...(await summaryWithOutage()), faults: [] };
  const { experiment } = await loadExperiment("examples/cometbft.yaml");
  const conclusionOf = (spec: object, from?: string) => {
    const network = { ...experiment.network, volume: { path: "/data", storage: 1, from } };
    const run = { spec, startHeight: 3 } as ChainRun;
    return conclusion(withChainFields(summary, run, [], emptyFindings(), { network } as Experiment));
  };
  expect(conclusionOf({})).not.toContain("height");
  expect(conclusionOf({}, "state.tar")).toMatch(/; the run started at height 3, with the data of volume\.from\.$/);
  expect(conclusionOf({ saved: {} })).toContain("height 3, with the data of network.from");
});
