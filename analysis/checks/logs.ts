import { disambiguatePattern } from "../../schema/expressions/regex-dialects.ts";
import { inotifyExhausted } from "../../schema/logs/inotify.ts";
import { hiddenRestartsFix, hiddenRestartsRule } from "../../schema/logs/restart-loops.ts";
import { systemOf } from "../../schema/systems/index.ts";
import type { CompleteRun } from "../measured-run.ts";
import { plural } from "../report/format.ts";
import type { ValidityCheck } from "./check.ts";
import { reasons } from "./check-texts.ts";

/**
 * Checks that the logs are complete and that each pattern could be evaluated. Otherwise, a line that an objective
 * forbids could go unnoticed.
 */
export const logLinesCheck: ValidityCheck<CompleteRun> = ({ spec, objectives, conductor, logged }, found) => {
  const judged = objectives.flatMap(({ log, min = 0, max = Number.POSITIVE_INFINITY }) =>
    log === undefined ? [] : { log, min, max, lines: logged.find((one) => one.log === log) },
  );
  const problem = conductor.logs === undefined ? "they were not collected" : conductor.logs.problem;
  const fixes = reasons["log-lines"];
  const missing = `Some of the members' log lines may be missing: ${problem}.`;
  // This cause affects every run on the machine, so it is reported even if nothing depends on the lines.
  const lacksInotify = problem?.includes(inotifyExhausted) === true;
  const fix = lacksInotify ? fixes.inotify : fixes.fewer;
  if (judged.length === 0) {
    if (conductor.logs?.problem === undefined || (spec.logs?.isBestEffort && !lacksInotify)) return null;
    found.warning(missing, fix);
  } else if (problem !== undefined) {
    // Missing lines cannot fix a count that already exceeds its maximum, but they could make a count reach its minimum.
    const failsAnyway = judged.some(({ max, lines }) => (lines?.count ?? 0) > max && lines?.problem === undefined);
    found.add(failsAnyway ? "warning" : "failure", missing, fix);
  }
  for (const { log, min, max, lines } of judged) {
    if (lines?.problem !== undefined)
      found.failure(`The lines with /${log}/ could not be counted: ${lines.problem}.`, fixes.simpler);
    const isMet = (count: number) => count >= min && count <= max;
    const other = lines?.count === 0 ? lines.otherReadings.find(({ count }) => isMet(count) !== isMet(0)) : undefined;
    if (other === undefined) continue;
    const literal = disambiguatePattern(log) === log ? `(?:${log})` : disambiguatePattern(log);
    found.failure(
      `/${log}/ matches no line as RE2, but ${plural(other.count, "line")} when read as ${other.dialect}, which changes the result.`,
      `Write ${other.spelling} to count these lines, or ${literal} if they are not meant.`,
    );
  }
  return `The members' logs were complete for ${plural(judged.length, "objective")}.`;
};

/**
 * Finds crashes inside a running container. Kubernetes counts only container restarts, so a run with such a crash passes
 * only if an objective judges its log line or allows that many restarts.
 */
export const hiddenRestartsCheck: ValidityCheck<CompleteRun> = (
  { experiment: { network, workload }, conductor, crashReports, objectives, logged },
  found,
) => {
  const pods = conductor.members?.pods ?? [];
  const unseen = crashReports.filter(({ pod, container, atMs }) => {
    const isSoonAfter = (endMs: number | null) => endMs !== null && Math.abs(endMs - atMs) <= exitDetectionMs;
    const hasEnded = pods.some(
      (record) =>
        record.pod === pod &&
        (isSoonAfter(record.goneAtMs) ||
          record.ends.some((end) => end.container === container && isSoonAfter(end.atMs))),
    );
    return !hasEnded;
  });
  const [first] = unseen;
  if (first !== undefined) {
    const text = `A process in ${first.pod} crashed while its container kept running, so \`restarts\` does not count it: "${first.text.slice(0, 200)}".`;
    const isJudged =
      objectives.some(({ metric, max = Infinity }) => metric === "restarts" && max >= unseen.length) ||
      logged.some((lines) =>
        lines.first.some(({ pod, atMs }) => pod === first.pod && Math.abs(atMs - first.atMs) <= exitDetectionMs),
      );
    if (!isJudged) found.all.push({ severity: "failure", text, fix: hiddenRestartsFix, property: "readiness" });
  }
  const loops = systemOf(network)
    .warnings(network, workload)
    .filter(({ rule }) => rule === hiddenRestartsRule);
  if (first === undefined) for (const { path, rule } of loops) found.warning(`${path}: ${rule}`, hiddenRestartsFix);
  return found.all.length + unseen.length === 0 ? null : "Crashes inside a container are not counted.";
};

/** The maximum time that the conductor needs to detect that a container has exited. */
const exitDetectionMs = 5_000;
