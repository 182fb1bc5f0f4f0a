import { hasAffectedLinks } from "../../schema/links/link-set.ts";
import type { Summary } from "../../schema/results/summary.ts";
import { membersHit } from "../metrics/links.ts";
import { type Bar, type Lane, renderLanes } from "../report/charts/lanes.ts";
import { timeTicks } from "../report/charts/line-chart.ts";
import { formatMs } from "../report/format.ts";
import { emptyHtml, type Html } from "../report/html/markup.ts";

const colors = {
  leads: "var(--line-1)",
  hit: "var(--bad)",
  links: "var(--failover)",
  writes: "var(--line-3)",
  reads: "var(--line-2)",
} as const;

/**
 * Draws the timeline of a run with one row per member. It shows the leaders, the faults, and the operations that prove
 * a violation.
 */
export function faultTimelineFigure(summary: Summary, id: string): Html {
  const { started, phases, members, faults, checkers = [] } = summary;
  if (started === null || phases === null || members === undefined) return emptyHtml;
  const measureFromMs = Date.parse(started) + phases.warmup_ms;
  const place = (atMs: number): number => (atMs - measureFromMs) / phases.measure_ms;
  const pods = [...new Set(members.pods.map(({ pod }) => pod))].sort();
  const leading = leadersOf(summary, measureFromMs);
  const rows = pods.map((pod): Lane => {
    const hits = faults.flatMap((fault) =>
      fault.actedAtMs === null
        ? []
        : membersHit(fault, pods)
            .filter((hit) => hit.pod === pod)
            .map(({ backAtMs }) => ({ kind: fault.kind, fromMs: fault.actedAtMs ?? 0, toMs: backAtMs })),
    );
    const bars: Bar[] = [
      ...leading
        .filter((led) => led.pod === pod)
        .map(({ fromMs, toMs }) => ({ from: place(fromMs), to: toMs === null ? 1 : place(toMs), color: colors.leads })),
      ...hits.map(({ fromMs, toMs }) => {
        return { from: place(fromMs), to: toMs === null ? 1 : place(toMs), color: colors.hit, isFrame: true as const };
      }),
    ];
    const descriptions = hits.map(({ kind, fromMs }) => `${kind} at ${formatMs(fromMs - measureFromMs)}`);
    return { name: pod, hint: `${pod}: ${descriptions.join(", ") || "not hit"}`, bars };
  });
  const onLinks = faults.flatMap(({ actedAtMs, healedAtMs, kind, ...fault }): Lane[] =>
    !hasAffectedLinks(fault) || actedAtMs === null
      ? []
      : [
          {
            name: `${kind} of links`,
            hint: `${kind} at ${formatMs(actedAtMs - measureFromMs)}`,
            bars: [{ from: place(actedAtMs), to: healedAtMs == null ? 1 : place(healedAtMs), color: colors.links }],
          },
        ],
  );
  const proving = checkers.flatMap(({ violations }) => violations.flatMap(({ operations = [] }) => operations));
  const proof = proving.map(({ name, reads, fromMs, toMs }): Lane => {
    const to = (toMs ?? phases.measure_ms) / phases.measure_ms;
    const color = reads ? colors.reads : colors.writes;
    return { name, hint: `${name} at ${formatMs(fromMs)}`, bars: [{ from: fromMs / phases.measure_ms, to, color }] };
  });
  const all = [...rows, ...onLinks, ...proof];
  return renderLanes({
    id,
    title: "What happened",
    description: `${all.map(({ hint }) => hint).join("; ")}.`,
    keys: [
      { name: "leads", color: colors.leads, shape: "swatch" },
      { name: "hit, until back", color: colors.hit, shape: "ring" },
      ...(onLinks.length > 0 ? [{ name: "links changed", color: colors.links, shape: "swatch" as const }] : []),
      ...(proof.length > 0
        ? [
            { name: "writes", color: colors.writes, shape: "swatch" as const },
            { name: "reads", color: colors.reads, shape: "swatch" as const },
          ]
        : []),
    ],
    ticks: timeTicks(0, phases.measure_ms),
    rows: all,
  });
}

/** Returns the periods in which each member was the leader. Leaders are recorded only before and after faults. */
function leadersOf({ faults }: Summary, measureFromMs: number) {
  const seen = faults
    .flatMap(({ actedAtMs, leaderBefore, leaderAfter, leaderAfterAtMs }) => [
      ...(leaderBefore === null || actedAtMs === null ? [] : [{ pod: leaderBefore, atMs: actedAtMs, isBefore: true }]),
      ...(leaderAfter === null || leaderAfterAtMs === null
        ? []
        : [{ pod: leaderAfter, atMs: leaderAfterAtMs, isBefore: false }]),
    ])
    .sort((a, b) => a.atMs - b.atMs);
  return seen.map(({ pod, atMs, isBefore }, index) =>
    isBefore
      ? { pod, fromMs: seen[index - 1]?.atMs ?? measureFromMs, toMs: atMs }
      : { pod, fromMs: atMs, toMs: seen[index + 1]?.atMs ?? null },
  );
}
