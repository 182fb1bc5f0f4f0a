import type { MeasuredRun } from "../../analysis/measured-run.ts";
import { formatNames, plural } from "../../analysis/report/format.ts";
import { type ExecutedUpgrade, startFailuresOf, upgradeHeightOf } from "../../schema/results/upgrades.ts";
import { exemptPods, versionName } from "../../schema/run/spec.ts";
import type { PropertyFinding } from "../shared/liveness/findings.ts";

const fixes = {
  upgrade: "Let the load continue well beyond the upgrade and its height. If a member did not follow, read its log.",
  secondStart: "Add a `kill` fault on that pod after the upgrade, and read its log.",
};

/** The load must exercise the rules of a new version for at least this long. */
const minLoadAfterMs = 5_000;

/** Checks that every upgraded pod started and followed the chain beyond the upgrade's height, and that one started again. */
export function judgeUpgrades(run: MeasuredRun, upgrades: readonly ExecutedUpgrade[]): PropertyFinding {
  const failures = startFailuresOf(upgrades).filter(({ startsElsewhere }) => startsElsewhere !== undefined);
  const [first] = failures;
  if (first !== undefined) {
    const { planned, member, failure, startsElsewhere } = first;
    const pods = formatNames(failures.filter((one) => one.planned === planned).map((one) => one.member.pod));
    const crash = member.secondCrash?.crashed ? ` after a crash at ${member.secondCrash.path}` : "";
    const cause = `${versionName(planned)} did not start on the data of ${pods}${crash}`;
    const text = `${cause}, although it started ${startsElsewhere}: ${failure.text}`;
    const atMs = Math.round((member.goneAtMs ?? 0) - run.measureFromMs);
    return { violation: { kind: "failed-upgrade", cause, text, atMs } };
  }
  const restarts = upgrades.flatMap(({ planned, evidence }) =>
    evidence.members.flatMap(({ pod, secondStart }) => (secondStart ? { pod, planned, ...secondStart } : [])),
  );
  const exited = restarts.find(({ outcome }) => outcome === "exited");
  if (exited !== undefined) {
    const cause = `${versionName(exited.planned)} did not start a second time on the data of ${exited.pod}: ${exited.detail}`;
    return { violation: { kind: "failed-upgrade", cause, text: cause } };
  }
  const [doubt] = upgrades.flatMap((upgrade) => whyUnproved(run, upgrade) ?? []);
  if (doubt !== undefined) return { unknown: { text: `${doubt}.`, fix: fixes.upgrade } };
  const unobserved = restarts.find(({ outcome }) => outcome === "unobserved");
  if (unobserved !== undefined) {
    const text = `${unobserved.pod} was restarted after the load, and not seen to serve again: ${unobserved.detail}.`;
    return { unknown: { text, fix: fixes.secondStart } };
  }
  const checkedAtMs = Math.min(...run.conductor.workers.map(({ doneAtMs }) => doneAtMs ?? Infinity));
  const late = restarts.find(({ restart }) => (restart?.toMs ?? 0) > checkedAtMs);
  if (late !== undefined) {
    const text = `${late.pod} could be restarted only after the final checks, so its data was not checked again.`;
    return { unknown: { text, fix: "Let the faults and actions end earlier, or measure longer." } };
  }
  const restarted =
    restarts.length === 0 ? [] : [`${formatNames(restarts.map(({ pod }) => pod))} also started a second time`];
  return { held: [...upgrades.map(describe), ...restarted].join("; ") };
}

function whyUnproved({ spec, measureFromMs }: MeasuredRun, upgrade: ExecutedUpgrade): string | undefined {
  const { planned, evidence } = upgrade;
  if (!evidence.applied) return `the upgrade to ${versionName(planned)} did not complete: ${evidence.reason}`;
  const height = upgradeHeightOf(upgrade);
  if (height === undefined) return undefined;
  const judged = evidence.members.filter(({ pod }) => !exemptPods(spec).includes(pod));
  const latestMs = measureFromMs + spec.phases.measureMs - minLoadAfterMs;
  const behind = judged.filter(({ passedAtMs = Infinity }) => passedAtMs > latestMs).map(({ pod }) => pod);
  if (behind.length > 0)
    return `${formatNames(behind)} had not passed height ${height} with the new version ${minLoadAfterMs / 1000} s before the load ended`;
  const overdue = judged.find(({ switchHeight = 0 }) => switchHeight >= (planned.activatesAt ?? Infinity));
  return (
    overdue &&
    `${overdue.pod} was upgraded only at height ${overdue.switchHeight}, and the new rules begin at ${height}`
  );
}

function describe(upgrade: ExecutedUpgrade): string {
  const height = upgradeHeightOf(upgrade);
  const started = upgrade.evidence.members.filter(({ readyAtMs }) => readyAtMs !== null);
  const progress = height === undefined ? "" : ` and passed height ${height}`;
  return `${plural(started.length, "pod")} started ${versionName(upgrade.planned)}${progress}`;
}

export function upgradeBlindSpots({ spec }: MeasuredRun, upgrades: readonly ExecutedUpgrade[]): string[] {
  if (upgrades.length === 0 || spec.chain === undefined) return [];
  const hasHeight = upgrades.some((upgrade) => upgradeHeightOf(upgrade) !== undefined);
  return [
    ...(spec.replay ? [] : ["whether a new node can sync across the upgrade: `chain.replay` is not set"]),
    ...(hasHeight || spec.chain.isLog ? [] : ["rules that begin at a later height: the upgrade has no `activatesAt`"]),
  ];
}
