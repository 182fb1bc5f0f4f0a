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

/** The link faults and the link profile of a simulated run. */
export interface SimulatedLinks {
  /** The faults, as written in an experiment file. */
  readonly faults?: readonly Readonly<Record<string, unknown>>[];
  readonly profile?: Parameters<typeof planProfile>[0];
  /** Returns a link's actual delay, loss and other settings. `atMs` is the time since the measure phase began. */
  readonly actual?: (requested: LinkShape, link: Link, atMs: number) => LinkShape;
}

/** The start of a simulated run, the start of its measure phase, and its end. */
interface Times {
  readonly startAtMs: number;
  readonly measureAtMs: number;
  readonly endMs: number;
}

/** Returns the endpoints of the members for a run spec. */
export function endpointsOf(members: number): RunSpec["endpoints"] {
  return Array.from({ length: members }, (_, ordinal) => ({
    group: "replica",
    ordinal,
    pod: `kv-${ordinal}`,
    url: `http://kv-${ordinal}.kv.kv-local.svc.cluster.local:8080`,
  }));
}

/** Returns the link faults for a run spec. `first` is the index of the first fault. */
export function planLinkFaults({ faults = [] }: SimulatedLinks, first: number): PlannedLinkFault[] {
  const schema = faultSchema(["leader", "follower"], ["kill"]);
  return faults.flatMap((input, position) => {
    const fault = schema.parse(input);
    if (!("links" in fault)) return [];
    const { kind, at: atMs, for: forMs, links } = fault;
    return { index: first + position, kind, atMs, forMs, links: linkChoiceSchema.parse(links), shape: shapeOf(fault) };
  });
}

/** Returns the fault agent section of a run spec, including the link profile if there is one. */
export function planLinkAgents(
  { profile }: SimulatedLinks,
  endpoints: RunSpec["endpoints"],
): Pick<RunSpec, "linkAgents"> {
  const pods = endpoints.map(({ pod }) => pod);
  const agents = { host: "fault-agents", port: 8070 };
  return { linkAgents: profile === undefined ? agents : { ...agents, profile: planProfile(profile, pods) } };
}

/** Returns the conductor's evidence for the link faults. Each fault is applied a few milliseconds late. */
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

/** Simulates probes of the links and aggregates them as the conductor does. */
export function measuredNetwork(
  { actual = (requested) => requested }: SimulatedLinks,
  spec: RunSpec,
  faults: readonly FaultEvidence[],
  { startAtMs, measureAtMs, endMs }: Times,
): NonNullable<ConductorResult["network"]> {
  const random = seededRandom(spec.seed, 99);
  const profile = spec.linkAgents?.profile;
  const pods = spec.endpoints.map(({ pod }) => pod);
  const placed = pods.map((name) => ({ name, uid: name, node: "local", address: name, isLeaving: false }));
  const uids = Object.fromEntries(pods.map((pod) => [pod, `uid-${pod}`]));
  const shapedAtMs = startAtMs - 1_000;
  const isActive = (fault: FaultEvidence, atMs: number): boolean =>
    fault.links !== undefined && (fault.actedAtMs ?? endMs) <= atMs && atMs < (fault.healedAtMs ?? endMs);
  const desired = new DesiredLinks(profile);
  const sample = new ProbeSample(desired);
  const changes = faults.flatMap((fault) =>
    fault.links === undefined ? [] : [fault.actedAtMs ?? 0, fault.healedAtMs ?? endMs],
  );
  const bounds = [
    startAtMs - 4_000,
    ...(profile === undefined ? [] : [shapedAtMs]),
    ...changes.sort((a, b) => a - b),
    endMs,
  ];
  const periods = bounds.slice(0, -1).map((fromAtMs, number) => {
    const toAtMs = bounds[number + 1] ?? endMs;
    if (fromAtMs >= shapedAtMs) desired.applyProfile();
    for (const fault of faults) {
      const links = linksOf(fault);
      if (links !== undefined && isActive(fault, fromAtMs))
        desired.put(fault.index, links, fault.shape ?? unshapedLink);
      else desired.lift(fault.index);
    }
    const probed = sample.choose(placed);
    const indexes = faults.filter((fault) => isActive(fault, fromAtMs)).map(({ index }) => index);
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
 * Returns a run spec and a conductor result that contain only link data, for 5 s of warm-up and 30 s of measurement.
 * They are sufficient for code that analyzes only links.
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

/** Simulates probes over a link with this shape and counts the arrivals. The clocks at its ends differ by 3 ms. */
function probe(link: Link, requested: LinkShape, shape: LinkShape, { count, lastedMs, random }: Probing): MeasuredLink {
  const tally = new LinkTally(link, isUnshaped(requested) ? undefined : requested);
  const clockMs = link.from < link.to ? 3 : -3;
  const arrivals: { number: number; atMs: number; delayMs: number }[] = [];
  for (let number = 0; number < count; number += 1) {
    const sentMs = (number * lastedMs) / count;
    if (shape.cut || random.next() < shape.loss) continue;
    const jitterMs = (2 * random.next() - 1) * shape.jitterMs;
    const heldMs = random.next() < shape.reorder ? shape.reorderMs : 0;
    const transitMs = Math.max(0, shape.delayMs + jitterMs) + heldMs + 0.1 - 0.2 * Math.log(1 - random.next());
    const arrival = { number, atMs: sentMs + transitMs, delayMs: transitMs + clockMs };
    arrivals.push(arrival, ...(random.next() < shape.duplicate ? [arrival] : []));
  }
  arrivals.sort((a, b) => a.atMs - b.atMs);
  tally.sent(count);
  tally.received(
    arrivals.map(({ number }) => number),
    arrivals.map(({ delayMs }) => delayMs * 1000),
  );
  const { bitsPerSecond } = requested;
  const trains = bitsPerSecond === null || shape.cut ? 0 : Math.floor(lastedMs / 1000);
  for (let train = 0; train < trains; train += 1) {
    tally.train(25_000, (25_000 * 8e6) / ((shape.bitsPerSecond ?? 2e9) * (0.96 + 0.04 * random.next())));
  }
  return tally.result();
}
