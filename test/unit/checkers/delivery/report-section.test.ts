import { readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { keyFigures } from "../../../../analysis/report/headline.ts";
import { writeReports } from "../../../../analysis/report/write-reports.ts";
import { checksumFile, checksumText } from "../../../../analysis/results/checksums.ts";
import { analyseRun } from "../../../../analysis/summary.ts";
import { analyseSimulatedRun, shortRun, temporaryFolder } from "../../../support/results/analysed-run.ts";
import { startAtMs } from "../../../support/results/operation-results.ts";
import { type SimulatedPeers, writePeerTables } from "../../../support/results/peer-results.ts";
import { makeRunFolder } from "../../../support/results/results.ts";

const measureFromMs = startAtMs + 2_000;
const peers: SimulatedPeers = {
  peers: 12,
  measureFromMs,
  measureToMs: measureFromMs + 10_000,
  cut: { fromMs: measureFromMs + 4_000, toMs: measureFromMs + 7_000 },
};
const half = { isolate: { ordinals: [0, 1, 2, 3, 4, 5] } };
const links = { faults: [{ at: "4s", for: "3s", kind: "partition", links: half }] };

/** Returns the HTML report of a run with 12 peers. `change` modifies the run folder before the analysis. */
async function report(change: (folder: string) => Promise<void> = async () => {}): Promise<string> {
  const folder = await temporaryFolder();
  await makeRunFolder(folder, { ...shortRun, killAtMs: null, members: 12, links });
  await change(folder);
  const { html } = await writeReports(folder, await analyseRun(folder));
  return await readFile(html, "utf8");
}

test("the report shows the traffic between peers, in total and for each link", async () => {
  const text = await report((folder) => writePeerTables(folder, peers));
  expect(text).toContain("Between peers");
  expect(text).toMatch(/61 kB.*944 kB \(6\.5.%\)/s);
  const map = text.slice(text.indexOf('aria-labelledby="linkuse')).split("</svg>")[0] ?? "";
  const links = [...map.matchAll(/<title>peers (\d+ – \d+): ([\d.]+) kB\/s on average/g)];
  expect(links).toHaveLength(24);
  const rateOf = (name: string) => Number(links.find(([, link]) => link === name)?.[2]);
  expect(rateOf("5 – 6")).toBeLessThan(0.9 * rateOf("4 – 5")); // The partition cut the link 5 – 6.
});

test("the report omits the peer section if there are no peer tables, and flags a corrupt table as damaged", async () => {
  expect(await report()).not.toContain("Between peers");
  const damaged = await report(async (folder) => {
    await writePeerTables(folder, peers);
    await writeFile(join(folder, "workers/0/link_use.parquet"), "nonsense");
  });
  expect(damaged).toContain("is damaged");
});

test("the report flags a readable peer table as damaged if its checksum does not match", async () => {
  const changed = await report(async (folder) => {
    await writePeerTables(folder, peers);
    const collected = { path: "workers/0/link_use.parquet", sha256: "0".repeat(64) };
    await writeFile(join(folder, checksumFile), checksumText([collected]));
  });
  expect(changed).toContain("is damaged");
});

test("the report starts with message latency over time, and shows the effect of a fault on it", async () => {
  const [, first = ""] = (await report((folder) => writePeerTables(folder, peers))).split("<section ");
  expect(first).toMatch(/^id="delivery".*\n<figure>\n<figcaption><h3>Message latency/);
  expect(first).toMatch(/before the first fault<.*>4.ms<.*\n.*fault 1: partition<.*>3.s</);
});

test("a run without the table of message latencies keeps the rest of the section", async () => {
  const text = await report(async (folder) => {
    await writePeerTables(folder, peers);
    await rm(join(folder, "workers/0/message_latencies.parquet"));
  });
  expect(text).toContain("Median latency from peer to peer");
  expect(text).not.toContain("<h3>Message latency");
});

/** Counts the lines of one color in the picture whose ID starts with `id`. */
const linesIn = (text: string, id: string, color: string): number =>
  (text.slice(text.indexOf(`aria-labelledby="${id}`)).split("</svg>")[0] ?? "").split(`stroke="var(--${color})"`)
    .length - 1;

test("the topology pictures draw the links between peers, not all pairs", async () => {
  const text = await report((folder) => writePeerTables(folder, peers));
  expect(linesIn(text, "topology", "quiet")).toBe(24);
  // Twelve of the links cross the partition.
  expect([linesIn(text, "ring-1", "bad"), linesIn(text, "ring-1", "quiet")]).toEqual([12, 12]);
  const unknown = await report();
  expect([linesIn(unknown, "topology", "quiet"), linesIn(unknown, "ring-1", "bad")]).toEqual([0, 36]);
});

test("the report draws the topology again if the links at the end differ", async () => {
  const text = await report((folder) =>
    writePeerTables(folder, { ...peers, cut: { ...peers.cut, toMs: peers.measureToMs } }),
  );
  expect(text).toMatch(/24 connections at the start.*12 connections at the end/s);
});

test("a pass states that peers lacked writes", async () => {
  const caveat = "passed, but peers received only 3,828 of the 3,960 writes";
  expect(await report((folder) => writePeerTables(folder, { ...peers, received: 29 }))).toContain(caveat);
  expect(await report((folder) => writePeerTables(folder, peers))).not.toContain("received only");
});

test("message latency is the first key figure", async () => {
  const { summary } = await analyseSimulatedRun();
  const figures = keyFigures({
    ...summary,
    metrics: { ...summary.metrics, message_latency: 1, message_latency_p99: 9 },
  });
  expect(figures.slice(0, 3).map(({ name }) => name)).toEqual([
    "message latency p50",
    "message latency p99",
    "achieved rate",
  ]);
});
