import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { writeReports } from "../../../../analysis/report/write-reports.ts";
import { checksumFile, checksumText } from "../../../../analysis/results/checksums.ts";
import { analyseRun } from "../../../../analysis/summary.ts";
import { startAtMs } from "../../../support/results/operation-results.ts";
import { type SimulatedPeers, writePeerTables } from "../../../support/results/peer-results.ts";
import { makeRunFolder } from "../../../support/results/results.ts";
import { shortRun, temporaryFolder } from "../run.ts";

const measureFromMs = startAtMs + 2_000;
const peers: SimulatedPeers = {
  peers: 12,
  measureFromMs,
  measureToMs: measureFromMs + 10_000,
  cut: { fromMs: measureFromMs + 4_000, toMs: measureFromMs + 7_000 },
};
const half = { isolate: { ordinals: [0, 1, 2, 3, 4, 5] } };
const links = { faults: [{ at: "4s", for: "3s", kind: "partition", links: half }] };

/** Text of a report about peers; `change` damages the run's folder before. */
async function report(change: (folder: string) => Promise<void> = async () => {}): Promise<string> {
  const folder = await temporaryFolder();
  await makeRunFolder(folder, { ...shortRun, killAtMs: null, members: 12, links });
  await change(folder);
  const { html } = await writeReports(folder, await analyseRun(folder));
  return await readFile(html, "utf8");
}

test("the report shows what went over each link, and how peers caught up", async () => {
  const text = await report((folder) => writePeerTables(folder, peers));
  expect(text).toContain("Between peers");
  expect(text).toMatch(/61 kB.*944 kB \(6\.5.%\)/s);
  const map = text.slice(text.indexOf('aria-labelledby="linkuse')).split("</svg>")[0] ?? "";
  const links = [...map.matchAll(/<title>peers (\d+ – \d+): ([\d.]+) kB\/s on average/g)];
  expect(links).toHaveLength(24);
  const rateOf = (name: string) => Number(links.find(([, link]) => link === name)?.[2]);
  expect(rateOf("5 – 6")).toBeLessThan(0.9 * rateOf("4 – 5")); // that one was cut for a while
});

test("runs without such tables have no such section; a damaged one is said to be so", async () => {
  expect(await report()).not.toContain("Between peers");
  const damaged = await report(async (folder) => {
    await writePeerTables(folder, peers);
    await writeFile(join(folder, "workers/0/link_use.parquet"), "nonsense");
  });
  expect(damaged).toContain("is damaged");
});

test("a table that can be read, but is not the one that was collected, is not shown", async () => {
  const changed = await report(async (folder) => {
    await writePeerTables(folder, peers);
    const collected = { path: "workers/0/link_use.parquet", sha256: "0".repeat(64) };
    await writeFile(join(folder, checksumFile), checksumText([collected]));
  });
  expect(changed).toContain("is damaged");
});
