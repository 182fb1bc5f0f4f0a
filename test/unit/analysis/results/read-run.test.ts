import { hash } from "node:crypto";
import { cp, mkdir, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { DuckDBInstance } from "@duckdb/node-api";
import { describe, expect, test } from "vitest";
import { checksumFile, checksumText } from "../../../../analysis/results/checksums.ts";
import { readRun } from "../../../../analysis/results/read-run.ts";
import { InputError } from "../../../../schema/errors.ts";
import { analyseSimulatedRun, failedChecks, shortRun, temporaryFolder } from "../../../support/results/analysed-run.ts";
import { editJson, makeRunFolder, type RunOptions, truncateFile } from "../../../support/results/results.ts";

type Change = (folder: string) => Promise<void>;
const removed =
  (file: string): Change =>
  (folder) =>
    rm(join(folder, file), { recursive: true });
const truncated =
  (file: string, share = 0.6): Change =>
  (folder) =>
    truncateFile(folder, file, share);
const withField =
  (file: string, field: string, value: unknown): Change =>
  (folder) =>
    editJson(folder, file, (document) => ({ ...document, [field]: value }));

const resultFiles = ["spec.json", "conductor.json", "workers/0/worker.json", "workers/1/events.parquet"];

describe("a damaged run folder", () => {
  const damages: [string, Change, string][] = [
    ...[...resultFiles, "experiment.yaml"].map((file): [string, Change, string] => [
      `${file} is missing`,
      removed(file),
      "results-missing",
    ]),
    ["a worker's folder is missing", removed("workers/1"), "results-missing"],
    ["all workers are missing", removed("workers"), "results-missing"],
    ...[...resultFiles, "environment.json"].map((file): [string, Change, string] => [
      `${file} is truncated`,
      truncated(file),
      "results-damaged",
    ]),
    ["events.parquet is empty", truncated("workers/0/events.parquet", 0), "results-damaged"],
    ["events.parquet lost its last byte", truncated("workers/0/events.parquet", 0.9999), "results-damaged"],
    ["worker.json is empty", truncated("workers/0/worker.json", 0), "results-damaged"],
    [
      "worker.json is not JSON",
      (folder) => writeFile(join(folder, "workers/0/worker.json"), "lost"),
      "results-damaged",
    ],
    ["worker.json has an unknown field", withField("workers/0/worker.json", "extra", 1), "results-damaged"],
    [
      "experiment.yaml is not valid",
      (folder) => writeFile(join(folder, "experiment.yaml"), "name: [1"),
      "results-damaged",
    ],
    ["the spec has a newer schema version", withField("spec.json", "schema", "orrery/run/v2"), "results-version"],
    [
      "the conductor result has a newer schema version",
      withField("conductor.json", "schema", "orrery/conductor/v2"),
      "results-version",
    ],
    [
      "a worker result has a newer schema version",
      withField("workers/1/worker.json", "schema", "orrery/worker/v9"),
      "results-version",
    ],
    [
      "a worker result has no schema version",
      withField("workers/1/worker.json", "schema", undefined),
      "results-version",
    ],
    ["a worker result belongs to another run", withField("workers/0/worker.json", "run", "other"), "results-mismatch"],
    ["the conductor result belongs to another run", withField("conductor.json", "run", "other"), "results-mismatch"],
    ["a worker result has the wrong index", withField("workers/1/worker.json", "worker", 0), "results-mismatch"],
    [
      "there is an extra worker folder",
      (folder) => cp(join(folder, "workers/0"), join(folder, "workers/2"), { recursive: true }),
      "results-mismatch",
    ],
    ["the spec belongs to another experiment", withField("spec.json", "experiment", "other"), "results-mismatch"],
    [
      "a worker's folder contains the events of another worker",
      (folder) => cp(join(folder, "workers/0/events.parquet"), join(folder, "workers/1/events.parquet")),
      "results-damaged",
    ],
    [
      "conductor.json is a directory",
      (folder) =>
        mkdir(join(folder, "conductor.json.d"))
          .then(() => removed("conductor.json")(folder))
          .then(() => mkdir(join(folder, "conductor.json"))),
      "results-damaged",
    ],
  ];

  test.each(damages)("is invalid, with a reason and no metrics, if %s", async (_, change, check) => {
    const { completeRun, summary } = await analyseSimulatedRun({}, change);
    expect(summary.verdict).toBe("invalid");
    expect(summary.reasons.map((reason) => reason.check)).toContain(check);
    expect(summary.reasons.every((reason) => reason.text !== "" && reason.fix !== "")).toBe(true);
    expect(completeRun).toBeNull();
    expect(summary.operations).toEqual({});
    expect(summary.metrics).toEqual({});
    expect(summary.durability).toBeNull();
    expect(summary.objectives.every((objective) => objective.value === null && !objective.met)).toBe(true);
    expect(summary.faults.every((fault) => fault.failover_ms === null)).toBe(true);
  });

  const brokenHistograms: [string, RunOptions["editWorker"]][] = [
    [
      "an operation's latency",
      (worker) => ({ ...worker, operations: { get: { ...worker.operations.get, latency: "AAAA" } } }),
    ],
    [
      "an interval's latency",
      (worker) => {
        const get = worker.operations.get;
        const intervals = get?.intervals.map((interval, index) =>
          index === 3 ? { ...interval, latency: "" } : interval,
        );
        return { ...worker, operations: { get: { ...get, intervals } } };
      },
    ],
  ];

  test.each(brokenHistograms)("names the field if %s histogram cannot be decoded", async (_, editWorker) => {
    const analysis = await analyseSimulatedRun(editWorker === undefined ? {} : { editWorker });
    expect(failedChecks(analysis)).toEqual(["results-damaged"]);
    expect(analysis.summary.reasons[0]?.text).toMatch(/worker\.json cannot be read: operations\.get\..*latency/);
  });

  test("is invalid and does not crash the analysis, regardless of where a file is truncated", async () => {
    for (const file of resultFiles) {
      for (const share of [0.03, 0.2, 0.5, 0.8, 0.97]) {
        const { summary } = await analyseSimulatedRun({}, truncated(file, share));
        expect(`${file} ${share} ${summary.verdict}`).toBe(`${file} ${share} invalid`);
      }
    }
  });

  test("reports all problems at once", async () => {
    const analysis = await analyseSimulatedRun({}, async (folder) => {
      await removed("conductor.json")(folder);
      await truncated("workers/0/worker.json")(folder);
      await withField("spec.json", "schema", "orrery/run/v2")(folder);
    });
    expect(failedChecks(analysis).sort()).toEqual(["results-damaged", "results-missing", "results-version"]);
  });
});

describe("an intact run folder", () => {
  test("is read with all events, and a missing environment.json causes only a warning", async () => {
    const folder = await temporaryFolder();
    const operations = await makeRunFolder(folder, shortRun);
    await removed("environment.json")(folder);
    const data = await readRun(folder);
    expect(data.damage).toEqual([]);
    expect(data.warnings.map((warning) => warning.check)).toEqual(["results-missing"]);
    for (const { index, events } of data.workers) {
      const workerOperations = operations.filter((operation) => operation.worker === index);
      expect(events.rows).toBe(workerOperations.length);
      expect([...events.operation].map((code) => events.operations[code])).toEqual(
        workerOperations.map((operation) => operation.operation),
      );
      expect([...events.measured]).toEqual(
        workerOperations.map((operation) => (operation.phase === "measure" ? 1 : 0)),
      );
      expect([...events.endpoint]).toEqual(workerOperations.map((operation) => operation.endpoint));
    }
  });

  test("may contain no events", async () => {
    const folder = await temporaryFolder();
    await makeRunFolder(folder, { ...shortRun, editOperations: () => [] });
    const data = await readRun(folder);
    expect(data.damage).toEqual([]);
    expect(data.workers.map((worker) => worker.events.rows)).toEqual([0, 0]);
  });
});

test("a nonexistent run folder causes an InputError instead of an invalid verdict", async () => {
  await expect(readRun(await temporaryFolder())).rejects.toBeInstanceOf(InputError);
});

test("a run can be read even if current validation would reject its experiment", async () => {
  const folder = await temporaryFolder();
  const kill = { at: "1s", kind: "kill", target: { ordinals: [0] } };
  await makeRunFolder(folder, { ...shortRun, editExperiment: (written) => ({ ...written, faults: [kill, kill] }) });
  const { damage, experiment } = await readRun(folder);
  expect(damage).toEqual([]);
  expect(experiment?.faults).toHaveLength(2);
});

test("an event log that was rewritten by DuckDB produces the same summary", async () => {
  const { summary } = await analyseSimulatedRun({}, async (folder) => {
    const file = join(folder, "workers/0/events.parquet");
    const database = await (await DuckDBInstance.create()).connect();
    await database.run(`COPY (FROM '${file}') TO '${file}.new' (FORMAT parquet, PARQUET_VERSION v1)`);
    database.closeSync();
    await cp(`${file}.new`, file);
  });
  expect(summary).toEqual((await analyseSimulatedRun()).summary);
});

describe("an event log with one flipped bit", () => {
  const file = "workers/0/events.parquet";
  const flipBit = async (folder: string, offsetIn: (bytes: Buffer) => number, bit: number): Promise<void> => {
    const bytes = await readFile(join(folder, file));
    const offset = offsetIn(bytes);
    await writeFile(join(folder, file), bytes.fill((bytes[offset] ?? 0) ^ bit, offset, offset + 1));
  };
  const writeChecksum = async (folder: string): Promise<void> => {
    const sha256 = hash("sha256", await readFile(join(folder, file)));
    await writeFile(join(folder, checksumFile), checksumText([{ path: file, sha256 }]).replace("\n", "\r\n"));
  };

  test("is detected by its checksum even if the file is still readable", async () => {
    expect((await analyseSimulatedRun({}, writeChecksum)).summary.verdict).toBe("pass");
    const { summary } = await analyseSimulatedRun({}, async (folder) => {
      await writeChecksum(folder);
      await flipBit(folder, (bytes) => bytes.lastIndexOf("hyparquet"), 0x20);
    });
    expect(summary.verdict).toBe("invalid");
    expect(summary.reasons[0]?.text).toContain(`${file} cannot be read: it has changed since it was collected`);
  });

  test("is rejected even if it has no checksum, when the flipped bit turns a string column into a numeric column", async () => {
    const typeOfPhase = (bytes: Buffer): number =>
      bytes.lastIndexOf(Buffer.from([0x15, 0x0c, 0x19]), bytes.lastIndexOf("phase")) + 1;
    const { summary } = await analyseSimulatedRun({}, (folder) => flipBit(folder, typeOfPhase, 0x08));
    expect(summary.reasons[0]?.text).toContain("a part of column phase is INT64, not BYTE_ARRAY");
  });
});
