import type { EvidenceGap } from "../../../analysis/checkers/judgement.ts";
import { median } from "../../../analysis/metrics/numbers.ts";
import { formatRatio, formatTenths, plural } from "../../../analysis/report/format.ts";
import { formatNameList } from "../../../schema/errors.ts";
import { linksOf } from "../../../schema/links/link-set.ts";
import { isGroupPod, withoutGroupPods } from "../../../schema/network/groups.ts";
import { type Endpoint, type FaultEvidence, twinShare } from "../../../schema/run/spec.ts";
import { normalizeHex } from "../../../workloads/core/hex.ts";
import { never } from "../../shared/liveness/limits.ts";
import { HeightTimeline } from "../heights.ts";
import { type FinalBlocks, heightsOfBlocks } from "./final-blocks.ts";
import { type ChainFindings, type ChainRun, fixes, formatRunTime } from "./run.ts";

/** A twin's copy counts as following the chain if it is no more than this far behind the honest members. */
const lagToleranceMs = 3_000;

/**
 * Returns a clause that compares the Byzantine share of the voting weight with one third. That threshold applies only
 * to BFT protocols.
 */
export function describeByzantineShare(members: readonly Endpoint[], depth: number): string {
  const share = twinShare(members);
  const relation = share < 1 / 3 ? "less than" : share > 1 / 3 ? "more than" : "exactly";
  const caveat =
    depth > 0 && share < 1 / 3 ? " (the limit of BFT protocols, which finality by depth need not meet)" : "";
  return `twins have ${formatRatio(Number(share.toFixed(3)))} of the voting weight, ${relation} a third${caveat}`;
}

/**
 * Checks that each twin (a validator that runs as two copies with one key) was actually exercised. A partition must
 * have separated the copies while both followed the chain, with honest members on both sides, for long enough to
 * finalize a block. One such partition is enough, because a copy may still be behind when a later partition starts.
 *
 * @param context Clauses to append to the evidence
 */
export function judgeTwins(
  run: ChainRun,
  twins: readonly Endpoint[],
  blocks: FinalBlocks,
  context: readonly string[],
  findings: ChainFindings,
): void {
  const copies = new TwinCopies(run, blocks);
  const results = twins.flatMap((member) => {
    const copy = twins.find(({ ordinal }) => ordinal === member.twin && ordinal > member.ordinal);
    return copy === undefined ? [] : judgePair(run, member, copy, copies);
  });
  for (const result of results) if ("fix" in result) findings.unknown.push({ ...result, property: "twins" });
  const separations = results.flatMap((result) => ("separatedMs" in result ? result.separatedMs : []));
  if (separations.length === results.length) {
    const shortest = formatTenths(Math.min(...separations));
    const evidence = `the copies of ${plural(results.length, "validator")} were separated for ${shortest}, with honest members on both sides`;
    findings.held.twins = [evidence, ...context].join("; ");
  } else {
    findings.notChecked.twins =
      "the copies were isolated in turn, so all honest members were always on one side and could not fork";
  }
}

type PairResult = { readonly separatedMs: number } | { readonly alternates: true } | Pick<EvidenceGap, "text" | "fix">;

function judgePair(run: ChainRun, member: Endpoint, copy: Endpoint, copies: TwinCopies): PairResult {
  const doubt = (why: string, fix: string) => ({ text: `the twin of ${member.pod} tested nothing: ${why}.`, fix });
  const cuts = run.faults.filter((fault) => fault.actedAtMs !== null && fault.shape?.cut && isCut(fault, member, copy));
  if (cuts.length === 0) return doubt("no partition separated the copies", fixes.separate);
  // Partitions can overlap, so a copy's side consists of the members that no concurrent partition cuts off from it.
  const reaches = (honest: Endpoint, pod: Endpoint, { actedAtMs, healedAtMs }: FaultEvidence): boolean => {
    const middleMs = ((actedAtMs ?? 0) + (healedAtMs ?? run.all.endMs)) / 2;
    const active = run.faults.filter(
      (fault) => fault.shape?.cut && (fault.actedAtMs ?? never) <= middleMs && middleMs < (fault.healedAtMs ?? never),
    );
    return !active.some((fault) => isCut(fault, honest, pod));
  };
  const sideOf = (one: Endpoint, other: Endpoint, cut: FaultEvidence): Endpoint[] =>
    withoutGroupPods(run.spec.endpoints).filter((honest) => reaches(honest, one, cut) && !reaches(honest, other, cut));
  const hasSide = (one: Endpoint, other: Endpoint) => (cut: FaultEvidence) => sideOf(one, other, cut).length > 0;
  const splits = cuts.filter(hasSide(member, copy)).filter(hasSide(copy, member));
  const alternates = splits.length === 0 && cuts.some(hasSide(member, copy)) && cuts.some(hasSide(copy, member));
  if (splits.length === 0 && !alternates)
    return doubt("the partition did not leave each copy with honest members of its own", fixes.separate);
  const relaysOf = (cut: FaultEvidence): string[] => [
    ...(cut.relayGroups ?? []).map((name) => `the group ${name}`),
    ...run.spec.endpoints
      .filter((one) => !isGroupPod(one) && reaches(one, member, cut) && reaches(one, copy, cut))
      .map(({ pod }) => pod),
  ];
  const candidates = (alternates ? cuts : splits).filter((cut) => alternates || relaysOf(cut).length === 0);
  if (candidates.length === 0) {
    const relays = formatNameList([...new Set(splits.flatMap(relaysOf))]);
    return doubt(`the partition may have been bridged by ${relays}`, fixes.separate);
  }
  const whyBehind = (cut: FaultEvidence) => copies.whyNotFollowing(member, cut) ?? copies.whyNotFollowing(copy, cut);
  const followed = candidates.filter((cut) => whyBehind(cut) === undefined);
  const [first] = candidates as [FaultEvidence];
  if (followed.length === 0)
    return doubt(
      `when the partition began, at ${formatRunTime(run, first.actedAtMs ?? 0)}, ${whyBehind(first)}`,
      fixes.twin,
    );
  if (alternates) return { alternates };
  const separatedMs = Math.max(...followed.map((cut) => (cut.healedAtMs ?? run.all.endMs) - (cut.actedAtMs ?? 0)));
  const neededMs = estimateFinalityMs(run);
  if (separatedMs >= neededMs) return { separatedMs };
  const needs =
    neededMs < never
      ? `a block needs about ${formatTenths(neededMs)} to become final`
      : "hardly any block became final";
  return doubt(`the partition lasted ${formatTenths(separatedMs)}, and ${needs}`, fixes.separate);
}

const isCut = (fault: FaultEvidence, one: Endpoint, other: Endpoint): boolean =>
  linksOf(fault)?.has(one.pod, other.pod) === true || linksOf(fault)?.has(other.pod, one.pod) === true;

/**
 * Estimates the time for a block to be proposed and finalized. One extra interval is added because the first may have
 * started before the partition.
 */
function estimateFinalityMs({ finals, settings }: ChainRun): number {
  const { intervalsMs } = finals;
  return intervalsMs.length === 0 ? never : (settings.depth + 2) * median(intervalsMs);
}

/** The observations of the pods that share a signing key. */
class TwinCopies {
  readonly #run: ChainRun;
  readonly #blocks: FinalBlocks;
  readonly #timelineOf: (ordinal: number) => HeightTimeline;

  constructor(run: ChainRun, blocks: FinalBlocks) {
    this.#run = run;
    this.#blocks = blocks;
    this.#timelineOf = HeightTimeline.of(run.all.chain_twin_heads);
  }

  whyNotFollowing(copy: Endpoint, cut: FaultEvidence): string | undefined {
    return this.#whyStalled(copy, cut.actedAtMs ?? 0) ?? this.#whyLeftBehind(copy, cut);
  }

  #whyStalled({ pod, ordinal }: Endpoint, atMs: number): string | undefined {
    const { heads, settings, all, startHeight } = this.#run;
    const { state, head, problem } = this.#timelineOf(ordinal).at(atMs);
    if (state === "silent") return `${pod} did not report its height`;
    if (state === "unreadable") return `${pod} could not be verified: ${problem}`;
    if (head < heads.at(atMs - lagToleranceMs))
      return `${pod} was at height ${head} while the chain was at ${heads.at(atMs)}`;
    const { data, texts } = all.chain_twin_blocks;
    const heightOf = heightsOfBlocks(all.chain_twin_blocks);
    const row = data.member.findLastIndex(
      (member, one) =>
        member === ordinal &&
        data.final[one] === 1 &&
        (data.time_us[one] ?? 0) <= atMs * 1000 &&
        this.#blocks.memberCountAt(data.height[one] ?? -1) > 0 &&
        heightOf[data.hash[one] ?? -1] === data.height[one],
    );
    const first = all.startHeight === 0 ? startHeight : 0;
    if (row === -1)
      return heads.at(atMs - lagToleranceMs) > first + settings.depth
        ? `no final block of ${pod} could be compared`
        : undefined;
    const height = data.height[row] ?? 0;
    const isSame =
      normalizeHex(texts.hash[data.hash[row] ?? -1] ?? "") === normalizeHex(this.#blocks.hashAt(height) ?? "");
    return isSame ? undefined : `${pod} had another block at height ${height}`;
  }

  /**
   * Detects a copy that stalled just before the partition. Such a copy is within the lag tolerance, but never receives
   * the blocks that its own side already had.
   */
  #whyLeftBehind(copy: Endpoint, cut: FaultEvidence): string | undefined {
    const { spec, timelines, all } = this.#run;
    const atMs = cut.actedAtMs ?? 0;
    const heads = spec.endpoints.map((one, place) =>
      isCut(cut, one, copy) ? -1 : (timelines[place]?.at(atMs).head ?? -1),
    );
    const known = Math.max(-1, ...heads);
    const { head } = this.#timelineOf(copy.ordinal).at(Math.max(cut.healedAtMs ?? all.endMs, atMs + lagToleranceMs));
    return head < known ? `${copy.pod} had stopped at height ${head} while its side was at ${known}` : undefined;
  }
}
