import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { writeReports } from "../../../../analysis/report/write-reports.ts";
import { checksumFile, checksumText } from "../../../../analysis/results/checksums.ts";
import { analyseRun } from "../../../../analysis/summary.ts";
import { shortRun, temporaryFolder } from "../../../support/results/analysed-run.ts";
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
