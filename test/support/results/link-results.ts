import type { RunExecution } from "../../../analysis/measured-run.ts";
import { faultSchema } from "../../../schema/faults/faults.ts";
import { shapeOf } from "../../../schema/faults/link-faults.ts";
import { linksOf } from "../../../schema/links/link-set.ts";
import {
  isUnshaped,
  type Link,
  type LinkShape,
  linkChoiceSchema,
  type MeasuredLink,
  type NetworkEvidence,
  unshapedLink,
} from "../../../schema/links/links.ts";
import { planProfile } from "../../../schema/links/profiles.ts";
import type { ConductorResult } from "../../../schema/results/run-files.ts";
import type { FaultEvidence, PlannedLinkFault, RunSpec } from "../../../schema/run/spec.ts";
import { chooseLinks } from "../../../workloads/conductor/network/choose-links.ts";
import { DesiredLinks } from "../../../workloads/conductor/network/desired-links.ts";
import { ProbePeriod, probeRate } from "../../../workloads/conductor/network/probe-period.ts";
import { ProbeSample } from "../../../workloads/conductor/network/probe-sample.ts";
import { LinkTally } from "../../../workloads/conductor/network/tally.ts";
import { type Random, seededRandom } from "../../../workloads/core/random.ts";
import { startAtMs } from "./operation-results.ts";

/** Links between members that faults or a profile change, for made run folders. */
export interface SimulatedLinks {
  /** As an experiment has them. */
  readonly faults?: readonly Readonly<Record<string, unknown>>[];
  readonly profile?: Parameters<typeof planProfile>[0];
  /** The link's real shape, where it is not the one asked for; ms after the measure phase began. */
  readonly actual?: (asked: LinkShape, link: Link, atMs: number) => LinkShape;
}

/** Beginning of a made run, and its phases. */
interface Times {
  readonly startAtMs: number;
  readonly measureAtMs: number;
  readonly endMs: number;
}

/** Members as the run spec has them. */
export function endpointsOf(members: number): RunSpec["endpoints"] {
  return Array.from({ length: members }, (_, ordinal) => ({
    group: "replica",
    ordinal,
    pod: `kv-${ordinal}`,
    url: `http://kv-${ordinal}.kv.kv-local.svc.cluster.local:8080`,
  }));
}

/** Faults on links as the run spec has them; `first` is the number of the first. */
export function planLinkFaults({ faults = [] }: SimulatedLinks, first: number): PlannedLinkFault[] {
  const schema = faultSchema(["leader", "follower"], ["kill"]);
  return faults.flatMap((written, position) => {
    const fault = schema.parse(written);
    if (!("links" in fault)) return [];
    const { kind, at: atMs, for: forMs, links } = fault;
    return { index: first + position, kind, atMs, forMs, links: linkChoiceSchema.parse(links), shape: shapeOf(fault) };
  });
}

/** The part of a run spec about agents; nothing where links are left alone. */
export function planLinkAgents(
  { profile }: SimulatedLinks,
  endpoints: RunSpec["endpoints"],
): Pick<RunSpec, "linkAgents"> {
  const pods = endpoints.map(({ pod }) => pod);
  const agents = { host: "fault-agents", port: 8070 };
  return { linkAgents: profile === undefined ? agents : { ...agents, profile: planProfile(profile, pods) } };
}

/** The conductor's evidence of faults on links, each a few ms late. */
export function linkFaultEvidence({ faults, endpoints, seed }: RunSpec, { measureAtMs }: Times): FaultEvidence[] {
  const members = endpoints.map(({ pod, ordinal }) => ({ pod, ordinal, role: ordinal === 0 ? "leader" : "follower" }));
  return faults.flatMap((fault) => {
    if (!("links" in fault)) return [];
    const { index, kind, shape, forMs, links: choice } = fault;
    const links = chooseLinks(choice, members, seededRandom(seed, index));
    if (typeof links === "string") throw new Error(links);
    const plannedAtMs = measureAtMs + fault.atMs;
    const actedAtMs = plannedAtMs + 4;
    const healedAtMs = actedAtMs + forMs + 3;
    const observations = [
      { atMs: actedAtMs, what: `${links.size} links changed` },
      { atMs: healedAtMs, what: "the links are as before" },
    ];
    const leaders = { leaderBefore: "kv-0", leaderAfter: null, leaderAfterAtMs: null };
    const times = { forMs, plannedAtMs, actedAtMs, healedAtMs };
    return {
      index,
      kind,
      choice,
      shape,
      links: [...links],
      ...times,
      applied: true,
      members: [],
      ...leaders,
      observations,
    };
  });
}

/** Simulated probes of all links, counted as the conductor does. */
export function measuredNetwork(
  { actual = (asked) => asked }: SimulatedLinks,
  spec: RunSpec,
  faults: readonly FaultEvidence[],
  { startAtMs, measureAtMs, endMs }: Times,
): NonNullable<ConductorResult["network"]> {
  const random = seededRandom(spec.seed, 99);
  const profile = spec.linkAgents?.profile;
  const pods = spec.endpoints.map(({ pod }) => pod);
  const placed = pods.map((name) => ({ name, uid: name, node: "local", address: name, isLeaving: false }));
  const uids = Object.fromEntries(pods.map((pod) => [pod, `uid-${pod}`]));
  const shaped = startAtMs - 1_000;
  const on = (fault: FaultEvidence, atMs: number): boolean =>
    fault.links !== undefined && (fault.actedAtMs ?? endMs) <= atMs && atMs < (fault.healedAtMs ?? endMs);
  const wanted = new DesiredLinks(profile);
  const sample = new ProbeSample(wanted);
  const changes = faults.flatMap((fault) =>
    fault.links === undefined ? [] : [fault.actedAtMs ?? 0, fault.healedAtMs ?? endMs],
  );
  const bounds = [
    startAtMs - 4_000,
    ...(profile === undefined ? [] : [shaped]),
    ...changes.sort((a, b) => a - b),
    endMs,
  ];
  const periods = bounds.slice(0, -1).map((fromAtMs, number) => {
    const toAtMs = bounds[number + 1] ?? endMs;
    if (fromAtMs >= shaped) wanted.applyProfile();
    for (const fault of faults) {
      const links = linksOf(fault);
      if (links !== undefined && on(fault, fromAtMs)) wanted.put(fault.index, links, fault.shape ?? unshapedLink);
      else wanted.lift(fault.index);
    }
    const probed = sample.choose(placed);
    const indexes = faults.filter((fault) => on(fault, fromAtMs)).map(({ index }) => index);
    const period = new ProbePeriod({ number, fromAtMs, faults: indexes, pods: uids, links: probed });
    const count = Math.round((probeRate(period, fromAtMs) * Math.min(60_000, toAtMs - fromAtMs)) / 1000);
    const links = probed.map(({ link, shape }) =>
      probe(link, shape, actual(shape, link, fromAtMs - measureAtMs), { count, lastedMs: toAtMs - fromAtMs, random }),
    );
    return { fromAtMs, toAtMs, faults: indexes, pods: uids, links };
  });
  return { periods, agents: [{ node: "local", cpuMs: 900, overrun: 0 }], undisturbed: true, problems: [] };
}

/**
 * A plan and a conductor's record with nothing in them but links: 5 s of warm-up, then 30 s measured. Enough for what
 * looks at links alone.
 */
export function linkRun(
  links: SimulatedLinks,
  members = 3,
): RunExecution & { readonly conductor: { readonly network: NetworkEvidence } } {
  const times = { startAtMs, measureAtMs: startAtMs + 5_000, endMs: startAtMs + 36_000 };
  const endpoints = endpointsOf(members);
  const phases = { warmupMs: 5_000, measureMs: 30_000, cooldownMs: 1_000 };
  const planned = { seed: 7, phases, endpoints, faults: planLinkFaults(links, 0), ...planLinkAgents(links, endpoints) };
  const spec = planned as unknown as RunSpec;
  const faults = linkFaultEvidence(spec, times);
  const network = measuredNetwork(links, spec, faults, times);
  return {
    spec,
    conductor: { startAtMs, faults, network } as unknown as ConductorResult & { network: NetworkEvidence },
  };
}

interface Probing {
  readonly count: number;
  readonly lastedMs: number;
  readonly random: Random;
}

/** Sends probes over a link of this shape, whose ends differ by 3 ms in their clocks, and counts what comes. */
function probe(link: Link, asked: LinkShape, shape: LinkShape, { count, lastedMs, random }: Probing): MeasuredLink {
  const tally = new LinkTally(link, isUnshaped(asked) ? undefined : asked);
  const clockMs = link.from < link.to ? 3 : -3;
  const arrivals: { number: number; atMs: number; delayMs: number }[] = [];
  for (let number = 0; number < count; number += 1) {
    const sentMs = (number * lastedMs) / count;
    if (shape.cut || random.next() < shape.loss) continue;
    const jitterMs = (2 * random.next() - 1) * shape.jitterMs;
    const heldMs = random.next() < shape.reorder ? shape.reorderMs : 0;
    const onWayMs = Math.max(0, shape.delayMs + jitterMs) + heldMs + 0.1 - 0.2 * Math.log(1 - random.next());
    const arrival = { number, atMs: sentMs + onWayMs, delayMs: onWayMs + clockMs };
    arrivals.push(arrival, ...(random.next() < shape.duplicate ? [arrival] : []));
  }
  arrivals.sort((a, b) => a.atMs - b.atMs);
  tally.sent(count);
  tally.received(
    arrivals.map(({ number }) => number),
    arrivals.map(({ delayMs }) => delayMs * 1000),
  );
  const { bitsPerSecond } = asked;
  const trains = bitsPerSecond === null || shape.cut ? 0 : Math.floor(lastedMs / 1000);
  for (let train = 0; train < trains; train += 1) {
    tally.train(25_000, (25_000 * 8e6) / ((shape.bitsPerSecond ?? 2e9) * (0.96 + 0.04 * random.next())));
  }
  return tally.result();
}
