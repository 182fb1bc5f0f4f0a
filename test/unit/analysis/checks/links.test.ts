import { describe, expect, test } from "vitest";
import { CheckFindings } from "../../../../analysis/checks/check.ts";
import { linksCheck } from "../../../../analysis/checks/links.ts";
import type { RunExecution } from "../../../../analysis/measured-run.ts";
import { binomialTails } from "../../../../analysis/metrics/link-aspects.ts";
import { type NetworkEvidence, unshapedLink } from "../../../../schema/links/links.ts";
import type { FaultEvidence } from "../../../../schema/run/spec.ts";
import { podRecord } from "../../../support/results/conductor-results.ts";
import { linkRun, type SimulatedLinks } from "../../../support/results/link-results.ts";

const timing = { at: "5s", for: "10s" };
const leader = { isolate: { role: "leader" } };
/** One link fault of each kind, with the finding that is expected if the fault was requested but had no effect. */
const faults = [
  [
    { ...timing, kind: "partition", links: leader },
    /should have been cut, but \d+ of \d+ probes came through; 3 more of 4 links/,
  ],
  [{ ...timing, kind: "delay", delay: "50ms" }, /a delay of .* off the 50 ms asked for/],
  [{ ...timing, kind: "delay", delay: "50ms", jitter: "10ms" }, /a jitter of .* off the ±10 ms asked for/],
  [{ ...timing, kind: "delay", delay: "50ms", jitter: "10ms", inOrder: true }, /a jitter of .* asked for/],
  [{ ...timing, kind: "loss", share: 0.05 }, /a loss of 0 %, 5 % off the 5 % asked for/],
  [{ ...timing, kind: "duplicate", share: 0.05 }, /a share of duplicates of 0 %/],
  [{ ...timing, kind: "reorder", share: 0.1 }, /held back of 0 %/],
  [{ ...timing, kind: "bandwidth", rate: "10Mbit/s" }, /a bandwidth of .* off the 10 Mbit\/s asked for/],
] as const;

function findingsOf(run: RunExecution): string[] {
  const findings = new CheckFindings();
  linksCheck(run, findings);
  return findings.all.map(({ severity, text, machine }) => `${severity}${machine ? " of the machine" : ""}: ${text}`);
}
const findingsFor = (links: SimulatedLinks, members = 3): string[] => findingsOf(linkRun(links, members));
/** Returns the findings for a simulated run after `change` has edited its network evidence. */
function withNetwork(links: SimulatedLinks, change: (network: NetworkEvidence) => Partial<NetworkEvidence>): string[] {
  const run = linkRun(links);
  const { network } = run.conductor;
  return findingsOf({ ...run, conductor: { ...run.conductor, network: { ...network, ...change(network) } } });
}

describe.each(faults)("the link fault %j", (fault, finding) => {
  test("passes the check if the probes show its effect", () => {
    expect(findingsFor({ faults: [fault] })).toEqual([]);
  });
  test("fails the check if the probes show no effect", () => {
    const findings = findingsFor({ faults: [fault], actual: () => unshapedLink });
    expect(findings.join("\n")).toMatch(finding);
    expect(findings.every((text) => text.startsWith("failure"))).toBe(true);
  });
});

test.each([
  ["are not reported as packet loss", { kind: "delay", delay: "50ms" }],
  ["are not accepted as evidence for a packet loss fault that was never applied", { kind: "loss", share: 0.24 }],
])("probes that are missing because a fault agent stopped reporting %s", (_, fault) => {
  const actual: SimulatedLinks["actual"] = (requested) => ({ ...requested, loss: 0 });
  const findings = withNetwork({ faults: [{ ...timing, ...fault }], actual }, ({ periods }) => ({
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

test("a bandwidth that differs from the requested one is blamed on the machine only if links without faults were also slow", () => {
  const links: SimulatedLinks = {
    faults: [{ ...timing, kind: "bandwidth", rate: "10Mbit/s" }],
    actual: () => unshapedLink,
  };
  const stalled = withNetwork(links, ({ periods }) => ({
    periods: periods.map((period) => ({
      ...period,
      links: period.links.map((link) => ({ ...link, delayMs: link.delayMs && { ...link.delayMs, p95: 9 } })),
    })),
  }));
  expect(stalled).toEqual([expect.stringMatching(/^failure of the machine: .* a bandwidth of/)]);
  expect(findingsFor(links)).toEqual([expect.stringMatching(/^failure: .* a bandwidth of/)]);
});

describe("a delay fault on all links, on a machine that intermittently delays most packets", () => {
  const delay = { ...timing, kind: "delay", delay: "50ms" };
  /** @param heldMs The median delay that the machine adds in each measurement period. It spares the fastest packets. */
  const failuresWith = (heldMs: readonly number[], actualMs = 50): string[] =>
    withNetwork(
      { faults: [delay], actual: (requested) => ({ ...requested, delayMs: requested.delayMs && actualMs }) },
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

  test("is measured against the periods in which the machine added no delay", () => {
    expect(failuresWith([12, 0, 0])).toEqual([]);
    expect(failuresWith([12, 0, 0], 56)).toEqual([expect.stringMatching(/^failure: .* off the 50 ms/)]);
  });

  test("has its excess delay blamed on the machine only if links without the fault were slow too and the fastest packets were on time", () => {
    expect(failuresWith([1, 5, 0])).toEqual([expect.stringMatching(/^failure of the machine: .* off the 50 ms/)]);
    expect(failuresWith([0, 5, 0])).toEqual([expect.stringMatching(/^failure: /)]);
    expect(failuresWith([1, 5, 0], 0)).toEqual([expect.stringMatching(/^failure: /)]);
  });
});

const cutOne = { ...timing, kind: "partition", links: { from: { ordinals: [0] }, to: { ordinals: [1] } } };
const agentLost = { atMs: linkRun({}).conductor.startAtMs ?? 0, what: "the agent of node-1 was lost" };
const agentLostDuringFault = { ...agentLost, atMs: agentLost.atMs + 12_000 };

describe("links that no fault targets", () => {
  test.each([
    ["cause a finding if they lose packets", { loss: 0.3 }, /kv-2 to kv-1 had a loss of .* should have been unchanged/],
    [
      "cause a finding if they delay packets",
      { delayMs: 30 },
      /kv-2 to kv-1 had a delay of (30|29.9).* ms, and should have been unchanged/,
    ],
    ["cause a finding if they duplicate packets", { duplicate: 0.2 }, /kv-2 to kv-1 had a share of duplicates/],
  ])("%s", (_, stray, finding) => {
    const actual: SimulatedLinks["actual"] = (requested, { from, to }, atMs) =>
      from === "kv-2" && to === "kv-1" && atMs > 0 && atMs < 10_000 ? { ...unshapedLink, ...stray } : requested;
    expect(findingsFor({ faults: [cutOne], actual }).join()).toMatch(finding);
  });

  test("cause only a warning about a busy machine if they all have the same extra delay", () => {
    const delay = { ...cutOne, kind: "delay", delay: "50ms" };
    const actual: SimulatedLinks["actual"] = (requested, _, atMs) => ({
      ...requested,
      delayMs: requested.delayMs + (atMs > 0 && atMs < 10_000 ? 5 : 0),
    });
    const findings = findingsFor({ faults: [delay], actual });
    expect(findings).toEqual([expect.stringMatching(/^warning of the machine: .* 5.* ms later than usual/)]);
  });
});

describe("link effects that cannot be measured", () => {
  test.each([
    [
      "a loss of 1 % for one second",
      { at: "5s", for: "1s", kind: "loss", share: 0.01 },
      /300 probes cannot distinguish a loss of 1 %/,
    ],
    ["a delay of 1 ms", { ...timing, kind: "delay", delay: "1ms" }, /cannot distinguish a delay of 1 ms from none/],
  ])("%s is reported as indistinguishable from no fault", (_, fault, finding) => {
    expect(findingsFor({ faults: [fault] })).toEqual([expect.stringMatching(finding)]);
  });

  test("lost probes to a pod that was being replaced are ignored", () => {
    const run = linkRun({
      faults: [cutOne],
      actual: (requested, { from, to }, atMs) =>
        atMs > 0 && [from, to].includes("kv-2") ? { ...requested, cut: true } : requested,
    });
    const [cut] = run.conductor.faults;
    const kill = { ...cut, kind: "kill", members: [{ pod: "kv-2", readyAtMs: null }] } as FaultEvidence;
    expect(findingsOf(run)).not.toEqual([]);
    const { network } = run.conductor;
    const older = { ...network, periods: network.periods.map(({ pods: _, ...period }) => period) };
    const conductor = { ...run.conductor, network: older, faults: [...run.conductor.faults, kill] };
    expect(findingsOf({ ...run, conductor })).toEqual([]);
  });
});

describe("a member that is killed while its links are delayed", () => {
  const delay = { ...timing, kind: "delay", delay: "60ms", links: { isolate: { ordinals: [1] } } };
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
  /** @param reappliedAfterMs The time from when the replacement pod is ready until its links are delayed again. */
  const findingsAfter = (reappliedAfterMs: number, links = during.links): string[] => {
    const reappliedAtMs = readyAtMs + reappliedAfterMs;
    const pods = { ...during.pods, "kv-1": "new" };
    const periods = [
      before,
      { ...during, toAtMs: goneAtMs },
      { ...during, fromAtMs: goneAtMs, toAtMs: reappliedAtMs, pods: unmeasured, links: others },
      { ...during, fromAtMs: reappliedAtMs, pods, links },
      { ...after, pods },
    ];
    const faults = [fault, { ...kill, actedAtMs: goneAtMs - 100 } as unknown as FaultEvidence];
    return findingsOf({
      ...run,
      conductor: { ...run.conductor, faults, network: { ...run.conductor.network, periods } },
    });
  };

  test("passes the check if the links of its replacement are also delayed", () => {
    expect(findingsAfter(-1_000)).toEqual([]);
  });

  test("fails the check if the links of its replacement are not delayed", () => {
    const unshaped = during.links.map((link) => {
      const usual = before.links.find(({ from, to }) => from === link.from && to === link.to);
      return { ...link, delayMs: usual?.delayMs ?? null };
    });
    expect(findingsAfter(-1_000, unshaped).join()).toMatch(/failure: .*kv-1 had a delay of .* off the 60 ms asked for/);
  });

  test("passes the check with an undelayed replacement pod only if that pod was deleted before the delay fault began", () => {
    const earlier = { ...member, goneAtMs: during.fromAtMs - 4_000, readyAtMs: during.fromAtMs - 3_000 };
    const faults = [fault, { ...kill, actedAtMs: earlier.goneAtMs, members: [earlier] } as unknown as FaultEvidence];
    const goneAt = (goneAtMs: number | null): string[] => {
      const members = { pods: [podRecord("kv-1", { uid: "new", goneAtMs })] };
      return findingsOf({ ...run, conductor: { ...run.conductor, faults, members } });
    };
    expect(goneAt(during.fromAtMs - 2_000)).toEqual([]);
    expect(goneAt(during.fromAtMs + 3_000).join()).toContain("served for 3 s without it");
    expect(goneAt(null)).toHaveLength(1);
  });

  test("fails the check if its replacement pod serves without the delay for any part of the fault's remaining duration", () => {
    const finding = (time: string) =>
      `failure: fault 1 (delay): the pod that replaced kv-1 served for ${time} without it.`;
    expect(findingsAfter(2_000)).toEqual([finding("2 s")]);
    expect(findingsAfter(during.toAtMs - readyAtMs)).toEqual([finding("4 s")]);
  });
});

describe("fault agents", () => {
  test.each<[string, Partial<NetworkEvidence>, RegExp | undefined]>([
    [
      "cause a failure if they cannot keep up with the packets",
      { agents: [{ node: "a", cpuMs: 1, overrun: 3 }] },
      /failure of the machine: 3 packets/,
    ],
    [
      "cause a failure if they are lost during a link fault",
      { problems: [agentLostDuringFault] },
      /failure: .*the agent of node-1 was lost/,
    ],
    ["cause no finding if they are unavailable only before the first fault", { problems: [agentLost] }, undefined],
    [
      "cause a warning if they do not confirm that the links were restored",
      { undisturbed: false },
      /warning: not all links were confirmed to be restored/,
    ],
    [
      "cause a failure if they report no measurements",
      { periods: [] },
      /failure: fault 1 \(partition\): the affected links were not measured/,
    ],
  ])("%s", (_, change, finding) => {
    const findings = withNetwork({ faults: [cutOne] }, () => change);
    expect(findings).toEqual(finding === undefined ? [] : [expect.stringMatching(finding)]);
  });
});

test("the latencies of the `two-regions` link profile are verified in networks of 3 and 40 members", () => {
  const links: SimulatedLinks = { profile: "two-regions", faults: [cutOne] };
  expect(findingsFor(links)).toEqual([]);
  expect(findingsFor(links, 40)).toEqual([]);
  expect(findingsFor({ ...links, actual: () => unshapedLink }).join()).toMatch(/off the 40 ms asked for/);
});

test("a link profile fails the check if no measurement confirms that it was in effect when the measure phase began", () => {
  const findings = withNetwork({ profile: "two-regions", faults: [cutOne] }, ({ periods }) => ({
    periods: periods.filter(({ faults }) => faults.length > 0),
  }));
  expect(findings.join()).toMatch(
    /failure: the profile two-regions was not confirmed on the links when the measure phase/,
  );
});

test("binomialTails returns the exact tail probabilities", () => {
  expect(binomialTails(0, 10, 0.5).atMost).toBeCloseTo(1 / 1024, 12);
  expect(binomialTails(9, 10, 0.5).atLeast).toBeCloseTo(11 / 1024, 12);
  expect(binomialTails(3, 10, 0.1).atLeast).toBeCloseTo(0.0701908264, 9);
  expect(binomialTails(52_000, 100_000, 0.5).atLeast).toBeLessThan(1e-30);
  expect([binomialTails(1, 5, 0), binomialTails(4, 5, 1)]).toEqual([
    { atMost: 1, atLeast: 0 },
    { atMost: 0, atLeast: 1 },
  ]);
});
