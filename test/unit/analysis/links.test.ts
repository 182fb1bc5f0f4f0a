import { describe, expect, test } from "vitest";
import { CheckFindings } from "../../../analysis/checks/check.ts";
import { linksCheck } from "../../../analysis/checks/links.ts";
import type { RunExecution } from "../../../analysis/measured-run.ts";
import { binomialTails } from "../../../analysis/metrics/link-aspects.ts";
import { type NetworkEvidence, unshapedLink } from "../../../schema/links/links.ts";
import type { FaultEvidence } from "../../../schema/run/spec.ts";
import { podRecord } from "../../support/results/conductor-results.ts";
import { linkRun, type SimulatedLinks } from "../../support/results/link-results.ts";

const all = { at: "5s", for: "10s" };
const leader = { isolate: { role: "leader" } };
/** A fault of each kind, and what a finding says where it was asked for and not done. */
const faults = [
  [
    { ...all, kind: "partition", links: leader },
    /should have been cut, but \d+ of \d+ probes came through; 3 more of 4 links/,
  ],
  [{ ...all, kind: "delay", delay: "50ms" }, /a delay of .* off the 50 ms asked for/],
  [{ ...all, kind: "delay", delay: "50ms", jitter: "10ms" }, /a jitter of .* off the ±10 ms asked for/],
  [{ ...all, kind: "delay", delay: "50ms", jitter: "10ms", inOrder: true }, /a jitter of .* asked for/],
  [{ ...all, kind: "loss", share: 0.05 }, /a loss of 0 %, 5 % off the 5 % asked for/],
  [{ ...all, kind: "duplicate", share: 0.05 }, /a share of duplicates of 0 %/],
  [{ ...all, kind: "reorder", share: 0.1 }, /held back of 0 %/],
  [{ ...all, kind: "bandwidth", rate: "10Mbit/s" }, /a bandwidth of .* off the 10 Mbit\/s asked for/],
] as const;

function found(run: RunExecution): string[] {
  const findings = new CheckFindings();
  linksCheck(run, findings);
  return findings.all.map(({ severity, text, machine }) => `${severity}${machine ? " of the machine" : ""}: ${text}`);
}
const judged = (links: SimulatedLinks, members = 3): string[] => found(linkRun(links, members));
/** The same run with other evidence. */
function withNetwork(links: SimulatedLinks, change: (network: NetworkEvidence) => Partial<NetworkEvidence>): string[] {
  const run = linkRun(links);
  const { network } = run.conductor;
  return found({ ...run, conductor: { ...run.conductor, network: { ...network, ...change(network) } } });
}

describe.each(faults)("%j", (fault, finding) => {
  test("is believed when packets met it", () => {
    expect(judged({ faults: [fault] })).toEqual([]);
  });
  test("is not believed when it was asked for and not done", () => {
    const findings = judged({ faults: [fault], actual: () => unshapedLink });
    expect(findings.join("\n")).toMatch(finding);
    expect(findings.every((text) => text.startsWith("failure"))).toBe(true);
  });
});

test.each([
  ["is not reported as packet loss", { kind: "delay", delay: "50ms" }],
  ["does not prove a packet loss that was never applied", { kind: "loss", share: 0.24 }],
])("a pod whose agent stopped reporting probes %s", (_, fault) => {
  const actual: SimulatedLinks["actual"] = (asked) => ({ ...asked, loss: 0 });
  const findings = withNetwork({ faults: [{ ...all, ...fault }], actual }, ({ periods }) => ({
    periods: periods.map((period) => ({
      ...period,
      links: period.links
        .filter(({ from, to }) => from === "kv-1" || to === "kv-1")
        .map((link) => {
          const field = link.from === "kv-1" ? "sent" : "received";
          return link.shape === undefined ? link : { ...link, [field]: Math.round(link[field] * 0.76) };
        }),
    })),
  }));
  expect(findings).toEqual([expect.stringMatching(/^failure of the machine: .* did not report all probes of kv-1,/)]);
});

test("a wrong bandwidth is put down to the machine only where it held up packets on plain links, too", () => {
  const links: SimulatedLinks = {
    faults: [{ ...all, kind: "bandwidth", rate: "10Mbit/s" }],
    actual: () => unshapedLink,
  };
  const stalled = withNetwork(links, ({ periods }) => ({
    periods: periods.map((period) => ({
      ...period,
      links: period.links.map((link) => ({ ...link, delayMs: link.delayMs && { ...link.delayMs, p95: 9 } })),
    })),
  }));
  expect(stalled).toEqual([expect.stringMatching(/^failure of the machine: .* a bandwidth of/)]);
  expect(judged(links)).toEqual([expect.stringMatching(/^failure: .* a bandwidth of/)]);
});

describe("a delay of all links, on a machine that holds up most packets now and then", () => {
  const delay = { ...all, kind: "delay", delay: "50ms" };
  /** @param heldMs For each period, by how much the median is later; the fastest packets are not. */
  const heldUp = (heldMs: readonly number[], actualMs = 50): string[] =>
    withNetwork(
      { faults: [delay], actual: (asked) => ({ ...asked, delayMs: asked.delayMs && actualMs }) },
      ({ periods }) => ({
        periods: periods.map((period, index) => ({
          ...period,
          links: period.links.map(({ delayMs: ms, ...link }) => {
            const lateMs = heldMs[index] ?? 0;
            return { ...link, delayMs: ms && { ...ms, p50: ms.p50 + lateMs, p95: ms.p95 + 5 * lateMs } };
          }),
        })),
      }),
    ).filter((text) => text.startsWith("failure"));

  test("is measured against the calm periods", () => {
    expect(heldUp([12, 0, 0])).toEqual([]);
    expect(heldUp([12, 0, 0], 56)).toEqual([expect.stringMatching(/^failure: .* off the 50 ms/)]);
  });

  test("is put down to the machine where it is too long, but not for the fastest packets", () => {
    expect(heldUp([1, 5, 0])).toEqual([expect.stringMatching(/^failure of the machine: .* off the 50 ms/)]);
    expect(heldUp([0, 5, 0])).toEqual([expect.stringMatching(/^failure: /)]);
    expect(heldUp([1, 5, 0], 0)).toEqual([expect.stringMatching(/^failure: /)]);
  });
});

const cutOne = { ...all, kind: "partition", links: { from: { ordinals: [0] }, to: { ordinals: [1] } } };
const agentLog = { atMs: linkRun({}).conductor.startAtMs ?? 0, what: "the agent of node-1 was lost" };
const during = { ...agentLog, atMs: agentLog.atMs + 12_000 };

describe("links of which nothing was asked", () => {
  test.each([
    ["lost packets", { loss: 0.3 }, /kv-2 to kv-1 had a loss of .* should have been unchanged/],
    ["were late", { delayMs: 30 }, /kv-2 to kv-1 had a delay of (30|29.9).* ms, and should have been unchanged/],
    ["had duplicates", { duplicate: 0.2 }, /kv-2 to kv-1 had a share of duplicates/],
  ])("%s", (_, stray, finding) => {
    const actual: SimulatedLinks["actual"] = (asked, { from, to }, atMs) =>
      from === "kv-2" && to === "kv-1" && atMs > 0 && atMs < 10_000 ? { ...unshapedLink, ...stray } : asked;
    expect(judged({ faults: [cutOne], actual }).join()).toMatch(finding);
  });

  test("were all late: the machine was busy, and the fault is judged by that", () => {
    const delay = { ...cutOne, kind: "delay", delay: "50ms" };
    const actual: SimulatedLinks["actual"] = (asked, _, atMs) => ({
      ...asked,
      delayMs: asked.delayMs + (atMs > 0 && atMs < 10_000 ? 5 : 0),
    });
    const findings = judged({ faults: [delay], actual });
    expect(findings).toEqual([expect.stringMatching(/^warning of the machine: .* 5.* ms later than usual/)]);
  });
});

describe("what nobody can tell", () => {
  test.each([
    [
      "a loss of 1 % in a second",
      { at: "5s", for: "1s", kind: "loss", share: 0.01 },
      /300 probes cannot distinguish a loss of 1 %/,
    ],
    ["a delay of 1 ms", { ...all, kind: "delay", delay: "1ms" }, /cannot distinguish a delay of 1 ms from none/],
  ])("%s is remarked on", (_, fault, finding) => {
    expect(judged({ faults: [fault] })).toEqual([expect.stringMatching(finding)]);
  });

  test("what became of probes to a pod that was being replaced is not asked", () => {
    const run = linkRun({
      faults: [cutOne],
      actual: (asked, { from, to }, atMs) =>
        atMs > 0 && [from, to].includes("kv-2") ? { ...asked, cut: true } : asked,
    });
    const [cut] = run.conductor.faults;
    const kill = { ...cut, kind: "kill", members: [{ pod: "kv-2", readyAtMs: null }] } as FaultEvidence;
    expect(found(run)).not.toEqual([]);
    const { network } = run.conductor;
    const older = { ...network, periods: network.periods.map(({ pods: _, ...period }) => period) };
    const conductor = { ...run.conductor, network: older, faults: [...run.conductor.faults, kill] };
    expect(found({ ...run, conductor })).toEqual([]);
  });
});

describe("a member that is killed while its links are delayed", () => {
  const delay = { ...all, kind: "delay", delay: "60ms", links: { isolate: { ordinals: [1] } } };
  const run = linkRun({ faults: [delay] });
  const [fault] = run.conductor.faults;
  const [before, during, after] = run.conductor.network.periods;
  if (fault === undefined || before === undefined || during === undefined || after === undefined) throw new Error();
  const goneAtMs = during.fromAtMs + 4_000;
  const readyAtMs = goneAtMs + 2_000;
  const member = { pod: "kv-1", uid: "uid-kv-1", goneAtMs, replacementUid: "new", readyAtMs };
  const kill = { ...fault, index: 1, kind: "kill", links: undefined, shape: undefined, members: [member] };
  const unmeasured = { ...during.pods, "kv-1": "" };
  const others = during.links.filter(({ from, to }) => from !== "kv-1" && to !== "kv-1");
  /** @param anewAfterMs From when the replacement was ready until its links were changed and measured. */
  const judgedAfter = (anewAfterMs: number, links = during.links): string[] => {
    const anewAtMs = readyAtMs + anewAfterMs;
    const pods = { ...during.pods, "kv-1": "new" };
    const periods = [
      before,
      { ...during, toAtMs: goneAtMs },
      { ...during, fromAtMs: goneAtMs, toAtMs: anewAtMs, pods: unmeasured, links: others },
      { ...during, fromAtMs: anewAtMs, pods, links },
      { ...after, pods },
    ];
    const faults = [fault, { ...kill, actedAtMs: goneAtMs - 100 } as unknown as FaultEvidence];
    return found({ ...run, conductor: { ...run.conductor, faults, network: { ...run.conductor.network, periods } } });
  };

  test("is believed when its replacement was delayed too", () => {
    expect(judgedAfter(-1_000)).toEqual([]);
  });

  test("is not believed when the replacement was not delayed", () => {
    const plain = during.links.map((link) => {
      const usual = before.links.find(({ from, to }) => from === link.from && to === link.to);
      return { ...link, delayMs: usual?.delayMs ?? null };
    });
    expect(judgedAfter(-1_000, plain).join()).toMatch(/failure: .*kv-1 had a delay of .* off the 60 ms asked for/);
  });

  test("is believed when its replacement was gone again before the delay began, and only then", () => {
    const earlier = { ...member, goneAtMs: during.fromAtMs - 4_000, readyAtMs: during.fromAtMs - 3_000 };
    const faults = [fault, { ...kill, actedAtMs: earlier.goneAtMs, members: [earlier] } as unknown as FaultEvidence];
    const goneAt = (goneAtMs: number | null): string[] => {
      const members = { pods: [podRecord("kv-1", { uid: "new", goneAtMs })] };
      return found({ ...run, conductor: { ...run.conductor, faults, members } });
    };
    expect(goneAt(during.fromAtMs - 2_000)).toEqual([]);
    expect(goneAt(during.fromAtMs + 3_000).join()).toContain("served for 3 s without it");
    expect(goneAt(null)).toHaveLength(1);
  });

  test("is not believed when the replacement served without the delay for a while, or to the end", () => {
    const finding = (time: string) =>
      `failure: fault 1 (delay): the pod that replaced kv-1 served for ${time} without it.`;
    expect(judgedAfter(2_000)).toEqual([finding("2 s")]);
    expect(judgedAfter(during.toAtMs - readyAtMs)).toEqual([finding("4 s")]);
  });
});

describe("agents", () => {
  test.each<[string, Partial<NetworkEvidence>, RegExp | undefined]>([
    ["that could not keep up", { agents: [{ node: "a", cpuMs: 1, overrun: 3 }] }, /failure of the machine: 3 packets/],
    ["that were lost while links were changed", { problems: [during] }, /failure: .*the agent of node-1 was lost/],
    ["that were not there before anything was asked of them", { problems: [agentLog] }, undefined],
    ["that did not say they let go", { undisturbed: false }, /warning: not all links were confirmed to be restored/],
    ["that measured nothing", { periods: [] }, /failure: fault 1 \(partition\): the affected links were not measured/],
  ])("%s", (_, change, finding) => {
    const findings = withNetwork({ faults: [cutOne] }, () => change);
    expect(findings).toEqual(finding === undefined ? [] : [expect.stringMatching(finding)]);
  });
});

test("a profile is judged on all links, in networks of any size", () => {
  const links: SimulatedLinks = { profile: "two-regions", faults: [cutOne] };
  expect(judged(links)).toEqual([]);
  expect(judged(links, 40)).toEqual([]);
  expect(judged({ ...links, actual: () => unshapedLink }).join()).toMatch(/off the 40 ms asked for/);
});

test("a profile of which nobody knows at the start of the measure phase is not believed", () => {
  const findings = withNetwork({ profile: "two-regions", faults: [cutOne] }, ({ periods }) => ({
    periods: periods.filter(({ faults }) => faults.length > 0),
  }));
  expect(findings.join()).toMatch(
    /failure: the profile two-regions was not confirmed on the links when the measure phase/,
  );
});

test("tails of a binomial distribution are exact", () => {
  expect(binomialTails(0, 10, 0.5).atMost).toBeCloseTo(1 / 1024, 12);
  expect(binomialTails(9, 10, 0.5).atLeast).toBeCloseTo(11 / 1024, 12);
  expect(binomialTails(3, 10, 0.1).atLeast).toBeCloseTo(0.0701908264, 9);
  expect(binomialTails(52_000, 100_000, 0.5).atLeast).toBeLessThan(1e-30);
  expect([binomialTails(1, 5, 0), binomialTails(4, 5, 1)]).toEqual([
    { atMost: 1, atLeast: 0 },
    { atMost: 0, atLeast: 1 },
  ]);
});
