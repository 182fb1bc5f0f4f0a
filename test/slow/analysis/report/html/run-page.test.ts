import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { html } from "../../../../../analysis/report/html/markup.ts";
import { renderReport } from "../../../../../analysis/report/html/run-page.ts";
import { overlayOfRuns, writeReports } from "../../../../../analysis/report/write-reports.ts";
import { analyseRun } from "../../../../../analysis/summary.ts";
import { InputError } from "../../../../../schema/errors.ts";
import { analyseSimulatedRun, shortRun, temporaryFolder } from "../../../../support/results/analysed-run.ts";
import { startAtMs } from "../../../../support/results/operation-results.ts";
import { makeRunFolder, type RunOptions } from "../../../../support/results/results.ts";
import { tracesOf } from "../../../../support/results/traces.ts";

const outage: RunOptions = { outage: { fromMs: 4_002, forMs: 900, manner: "refused" } };
const linkFaults: NonNullable<RunOptions["links"]> = {
  profile: "world",
  faults: [
    { at: "2s", for: "3s", kind: "partition", links: { isolate: { role: "leader" } } },
    { at: "6s", for: "2s", kind: "delay", delay: "50ms", links: { from: { ordinals: [1] }, to: "others" } },
  ],
};
const withoutNetwork: RunOptions["editConductor"] = ({ network: _, ...rest }) => rest;
const voidElements = new Set(["meta", "br", "hr", "img", "input", "link"]);

/** Returns the tag nesting errors in an HTML document. */
function nestingErrors(document: string): string[] {
  const open: string[] = [];
  const errors: string[] = [];
  const body = document.replace(/^<!doctype html>/, "").replaceAll(/<style>[\s\S]*?<\/style>/g, "");
  for (const [tag, closing, name, rest] of body.matchAll(/<(\/?)([a-zA-Z][\w:-]*)((?:[^<>"']|"[^"]*"|'[^']*')*)>/g)) {
    if (closing === "/") {
      const expected = open.pop();
      if (expected !== name) {
        errors.push(`${tag} closes <${expected}>`);
      }
    } else if (name !== undefined && !voidElements.has(name) && rest?.endsWith("/") !== true) {
      open.push(name);
    }
  }
  const stray = body.replaceAll(/<\/?[a-zA-Z][\w:-]*(?:[^<>"']|"[^"]*"|'[^']*')*>/g, "").match(/[<>]/g);
  return [
    ...errors,
    ...open.map((name) => `<${name}> is never closed`),
    ...(stray ?? []).map((bracket) => `stray ${bracket}`),
  ];
}

test("the nestingErrors helper detects misnested tags and stray angle brackets", () => {
  expect(nestingErrors("<p>a</p><br><svg><path d='M0 0'/></svg>")).toEqual([]);
  expect(nestingErrors("<p><b>a</p></b>")).toHaveLength(2);
  expect(nestingErrors("<p>a < b</p>")).toHaveLength(1);
});

describe("the HTML report", () => {
  test.each([
    ["of a passing run", outage],
    ["without faults", { killAtMs: null }],
    ["of an invalid run", { latenessMs: (random) => random() * 40 }],
    ["of damaged results", { editWorker: () => ({}) }],
    ["of a run without any operation", { editOperations: () => [] }],
    ["of a run with link faults", { members: 12, links: linkFaults }],
    ["of a run whose links were not measured", { links: linkFaults, editConductor: withoutNetwork }],
  ] satisfies [string, RunOptions][])("%s is well-formed and loads no external resources", async (_, options) => {
    const report = renderReport(await analyseSimulatedRun(options));
    expect(nestingErrors(report)).toEqual([]);
    expect(report).not.toMatch(
      /https?:|\/\/[a-z]|\ssrc=|\shref="(?!#)|url\((?!#)|@import|<script|<link|<iframe|\son[a-z]+=/i,
    );
    expect(Buffer.byteLength(report)).toBeLessThan(2 * 1024 * 1024);
    const ids = [...report.matchAll(/\sid="([^"]*)"/g)].map(([, id]) => id);
    expect(new Set(ids).size).toBe(ids.length);
    const references = [...report.matchAll(/aria-labelledby="([^"]*)"|url\(#([^)]*)\)/g)].flatMap(([, label, url]) =>
      (label ?? url ?? "").split(" "),
    );
    expect(references.filter((reference) => !ids.includes(reference))).toEqual([]);
  });

  test("stays small for a long run", async () => {
    const report = renderReport(
      await analyseSimulatedRun({ measureMs: 1_200_000, ratePerSecond: 5, killAtMs: 600_000, cooldownMs: 1_000 }),
    );
    expect(Buffer.byteLength(report)).toBeLessThan(1024 * 1024);
  });

  test("shows which member was killed, which was the final leader, and how many operations each served", async () => {
    const report = renderReport(await analyseSimulatedRun(outage));
    const picture = report.slice(report.indexOf('aria-labelledby="topology')).split("</svg>")[0] ?? "";
    expect(picture).toMatch(
      /<desc[^>]*>3 × replica\. kv-2 led at the end\. kv-0: led before a fault; kill at 4 s, back 3\.2 s later\./,
    );
    const map = report.slice(report.indexOf('aria-labelledby="memberlatency')).split("</svg>")[0] ?? "";
    expect(map).toContain('stroke="var(--bad)"');
    expect(map.match(/<title>kv-\d: \d+ operations answered/g)).toHaveLength(3);
    const withoutFaults = renderReport(await analyseSimulatedRun({ killAtMs: null }));
    expect(withoutFaults).toContain("No member fault was injected.");
    expect(withoutFaults).not.toContain("leader");
    expect(withoutFaults).not.toContain("hit, until back");
  });

  test("stays small and labelled with a hundred members", async () => {
    const members = 100;
    const report = renderReport(
      await analyseSimulatedRun({
        killAtMs: null,
        measureMs: 120_000,
        ratePerSecond: 200,
        editOperations: (operations) =>
          operations.map((operation, index) => ({ ...operation, endpoint: index % members })),
        editSpec: (spec) => ({
          ...spec,
          endpoints: Array.from({ length: members }, (_, ordinal) => ({
            group: "replica",
            ordinal,
            pod: `kv-${ordinal}`,
            url: "http://kv.example:8080",
          })),
        }),
      }),
    );
    expect(Buffer.byteLength(report)).toBeLessThan(1024 * 1024);
    expect(nestingErrors(report)).toEqual([]);
    expect(report).toContain("kv-99: ");
  });

  test("shows the affected links, the duration, and the requested and measured values of each link fault", async () => {
    const report = renderReport(await analyseSimulatedRun({ killAtMs: null, links: linkFaults }));
    const links = report.slice(report.indexOf('<section id="links"')).split("</section>")[0] ?? "";
    expect(links).toMatch(/<desc[^>]*>partition on links of each leader; fault 1: 2 s to 5 s\. 4 links/);
    const cells = links.replaceAll(/ data-head="[^"]*"/g, "");
    expect(cells).toMatch(/1: partition<\/th><td>links of each leader<\/td><td>2 to 5.s<\/td><td>cut<\/td><td>none of/);
    // Before the fault, the configured latency from kv-1 is 43 ms to kv-0 and 86.5 ms to kv-2.
    expect(cells).toMatch(/<td>delay 93 to 137.ms<\/td><td>9\d(\.\d)? to 13\d.ms<\/td>/);
    expect(links.match(/✓ as asked/g)).toHaveLength(3);
    expect(links.match(/<td class="shade-5">86<\/td>/g)?.length).toBe(4);
    const map = report.slice(report.indexOf('aria-labelledby="memberlatency')).split("</svg>")[0] ?? "";
    expect(map.match(/stroke="var\(--bad\)"/g)).toHaveLength(1); // Only kv-0 was partitioned.
    expect(renderReport(await analyseSimulatedRun({}))).not.toContain("Links between members");
  });

  test("states that the links were not measured if there is no network evidence", async () => {
    const report = renderReport(await analyseSimulatedRun({ links: linkFaults, editConductor: withoutNetwork }));
    expect(report).toContain("Nobody measured these links.");
    expect(report).not.toContain("✓ as asked");
    expect(report).toContain("not measured</span>");
  });

  test("stays small when a fault affects all links between 100 members", async () => {
    const delayFault = { at: "2s", for: "3s", kind: "delay", delay: "50ms" };
    const report = renderReport(
      await analyseSimulatedRun({ killAtMs: null, members: 100, links: { faults: [delayFault] } }),
    );
    expect(Buffer.byteLength(report)).toBeLessThan(1024 * 1024);
  });

  test("starts with the verdict and its reason", async () => {
    const pass = renderReport(await analyseSimulatedRun(outage));
    expect(pass).toMatch(
      /<header class="verdict pass">[\s\S]*?<\/span> Pass<\/h1>\s*<p class="lead">\d properties held and 2 objectives were met\.<\/p>/,
    );
    const fail = renderReport(await analyseSimulatedRun({ objectives: [{ metric: "get.latency.p50", max: "2ms" }] }));
    expect(fail).toMatch(
      /<header class="verdict fail">[\s\S]*?<\/span> Fail<\/h1>\s*<p class="lead">[^<]* get\.latency\.p50 was 2\.4 ms \(wanted: at most 2 ms\)/,
    );
    const invalid = renderReport(await analyseSimulatedRun({ latenessMs: (random) => random() * 40 }));
    expect(invalid).toMatch(
      /<header class="verdict invalid">[\s\S]*?<\/span> Invalid<\/h1>[\s\S]*Worker 0 sent operations late by/,
    );
  });

  test("marks the fault, the failover and the pod's recovery in the throughput and latency charts", async () => {
    const report = renderReport(await analyseSimulatedRun(outage));
    for (const id of ["throughput-wide", "throughput-narrow", "latency-wide", "latency-narrow"]) {
      const drawing = report.slice(report.indexOf(`aria-labelledby="${id}-title`)).split("</svg>")[0] ?? "";
      expect(drawing).toContain(">fault 1</text>");
      expect(drawing).toContain('fill="var(--failover)"');
      expect(drawing).toMatch(/stroke="var\(--ink\)"[^>]*dasharray/);
      expect(drawing).toMatch(/stroke="var\(--good\)"[^>]*dasharray/);
      expect(drawing).toMatch(/<desc[^>]*>[^<]*1 fault acted, at 4\.0 s\./);
    }
    expect(report).toContain("writes back to normal");
    const without = renderReport(await analyseSimulatedRun({ killAtMs: null }));
    expect(without).not.toContain("fault 1");
    expect(without).not.toContain('fill="var(--failover)"');
  });

  test("shows no charts if the results are damaged", async () => {
    const report = renderReport(await analyseSimulatedRun({ editWorker: () => ({}) }));
    expect(report).not.toContain("<svg");
    expect(report).toContain("This run says nothing about the network");
  });

  test("escapes all untrusted strings", async () => {
    const malicious = `<script>alert("x")</script><img src=x onerror='y'>&amp;\u001b[31m`;
    const { data, completeRun, summary } = await analyseSimulatedRun(outage);
    const [fault] = summary.faults;
    const [member] = fault?.members ?? [];
    const operation = summary.operations.get;
    const [node] = summary.environment?.nodes ?? [];
    if (
      fault === undefined ||
      member === undefined ||
      operation === undefined ||
      node === undefined ||
      summary.environment === null
    ) {
      throw new Error("the generated run lacks a fault, an operation or an environment");
    }
    const report = renderReport({
      data: { ...data, experimentSource: malicious },
      completeRun,
      summary: {
        ...summary,
        run: malicious,
        experiment: malicious,
        system: malicious,
        target: malicious,
        verdict: "invalid",
        reasons: [{ check: malicious, text: malicious, fix: malicious }],
        warnings: [{ check: malicious, text: malicious, fix: malicious }],
        checks: [{ check: malicious, title: malicious, outcome: "failed", text: malicious }],
        objectives: [{ metric: malicious, kind: "ratio", value: null, met: false, reason: malicious }],
        operations: { [malicious]: { ...operation, errors_by_code: { [malicious]: 1 } } },
        faults: [
          {
            ...fault,
            target: { role: malicious, count: 1 },
            leaderBefore: malicious,
            leaderAfter: malicious,
            members: [{ ...member, pod: malicious }],
            observations: [{ atMs: 0, what: malicious }],
          },
        ],
        environment: {
          ...summary.environment,
          context: malicious,
          kubernetes: malicious,
          nodes: [{ ...node, name: malicious, kernel: malicious }],
          images: [{ name: malicious, image: malicious, digest: malicious }],
          versions: { [malicious]: malicious },
        },
      },
    });
    expect(report).not.toContain("<script>alert");
    expect(report).not.toContain("<img");
    expect(report).not.toContain("\u001b");
    expect(report.split("&lt;script&gt;alert(&quot;x&quot;)").length).toBeGreaterThan(25);
    expect(nestingErrors(report)).toEqual([]);
  });

  test("labels every figure and table for screen readers", async () => {
    const report = renderReport(await analyseSimulatedRun(outage));
    const drawings = report.match(/<svg[^>]*>/g) ?? [];
    expect(drawings).toHaveLength(9);
    expect(drawings.every((tag) => tag.includes('role="img"') && tag.includes("aria-labelledby="))).toBe(true);
    expect(report.match(/<desc id="[^"]*">[^<]{20,}<\/desc>/g)).toHaveLength(9);
    const tables = report.match(/<table>[\s\S]*?<\/table>/g) ?? [];
    expect(tables.length).toBeGreaterThan(6);
    expect(
      tables.every(
        (table) => table.includes("<caption>") && table.includes('scope="col"') && table.includes('scope="row"'),
      ),
    ).toBe(true);
  });

  test("plots replication times if they were observed, and marks percentiles that exceed the deadline", async () => {
    const slow = (write: number, member: number): number =>
      member === 2 && write % 10 === 0 ? Number.POSITIVE_INFINITY : 20 * (member + 1);
    const report = renderReport(await analyseSimulatedRun({ replication: { deadlineMs: 5_000, delayMs: slow } }));
    const picture = report.slice(report.indexOf('aria-labelledby="replication')).split("</svg>")[0] ?? "";
    expect(picture).toMatch(
      /<desc[^>]*>majority: p50 40 ms[^<]*all members: p50 60 ms, p99 over the deadline, p99\.9 over the deadline\./,
    );
    expect(picture).toContain("<title>kv-0: p50 20 ms, p99 20 ms, p99.9 20 ms</title>");
    expect(picture).toContain("<title>kv-2: p50 60 ms, p99 over the deadline, p99.9 over the deadline</title>");
    expect(renderReport(await analyseSimulatedRun())).not.toContain('aria-labelledby="replication');
  });

  test("overlays another run on the charts if one is specified", async () => {
    const folder = await temporaryFolder();
    await makeRunFolder(folder, { ...shortRun, run: "run-1" });
    const overlay = await overlayOfRuns("run-1", [folder]);
    const analysis = await analyseSimulatedRun({ seed: 8 });
    const report = renderReport(analysis, { overlay });
    for (const name of ["achieved, run-1", "p99, run-1", "put, run-1", "get, run-1"]) {
      expect(report).toContain(`</span>${name}</li>`);
    }
    expect(renderReport(analysis)).not.toContain(", run-1");
    await makeRunFolder(folder, { ...shortRun, editWorker: () => ({}) });
    await expect(overlayOfRuns("run-1", [folder])).rejects.toThrow(InputError);
  });

  test("shows sampled traces if there are any, and reports a damaged traces.json", async () => {
    const folder = await temporaryFolder();
    await makeRunFolder(folder, shortRun);
    const page = async (): Promise<string> =>
      await readFile((await writeReports(folder, await analyseRun(folder))).html, "utf8");
    expect(await page()).not.toContain("Sampled operations");
    await writeFile(join(folder, "traces.json"), JSON.stringify(tracesOf({ get: [1, 5, 9] }, startAtMs + 3_000)));
    expect(await page()).toContain("get, the slowest: 9 ms");
    await writeFile(join(folder, "traces.json"), "{");
    expect(await page()).toContain("traces.json is damaged");
  });

  test("embeds the images from the run folder", async () => {
    const folder = await temporaryFolder();
    await makeRunFolder(folder, shortRun);
    await writeFile(join(folder, "racecourse.png"), "picture");
    const { html: file } = await writeReports(folder, await analyseRun(folder));
    const picture = `<img src="data:image/png;base64,${Buffer.from("picture").toString("base64")}" alt="racecourse">`;
    expect(await readFile(file, "utf8")).toContain(picture);
  });

  test("is byte-identical each time it is written", async () => {
    const folder = await temporaryFolder();
    await makeRunFolder(folder, { ...shortRun, ...outage });
    const first = await readFile((await writeReports(folder, await analyseRun(folder))).html, "utf8");
    expect(await readFile((await writeReports(folder, await analyseRun(folder))).html, "utf8")).toBe(first);
  });
});

test("the html template tag escapes values, nests templates and joins arrays", () => {
  expect(html`<p title="${`"'`}">${"<"}${[html`<b>${1}</b>`, "&"]}</p>`.text).toBe(
    '<p title="&quot;&#39;">&lt;<b>1</b>&amp;</p>',
  );
});
