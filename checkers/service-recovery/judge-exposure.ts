import type { AnalyzedRun } from "../../analysis/checkers/recorded-run.ts";
import { formatNames } from "../../analysis/report/format.ts";
import { unrequestedParts } from "../../schema/network/unrequested-parts.ts";
import { type BackendAnswers, hasAnswered } from "../../schema/run/exposed-port.ts";
import { reportOutcomes } from "../shared/liveness/findings.ts";
import type { ServiceContext } from "./subjects/context.ts";
import { describeAnswer, exposureOutcomes } from "./subjects/exposure.ts";

/** Reports whether the exposed ports answer at the end as they did at the start, and what the requests cannot show. */
export function judgeExposure(run: AnalyzedRun, answers: readonly BackendAnswers[], context: ServiceContext) {
  const outcomes = exposureOutcomes(answers, run.conductor.members?.pods ?? [], context);
  const served = [...new Set(outcomes.map(({ subject }) => subject.service))];
  const silent = answers.filter((one) => !hasAnswered(one));
  const blindSpots = [
    ...(served.length === 0 ? [] : [`other requests to ${formatNames(served)} than \`GET /\` and its redirects`]),
    ...[...Map.groupBy(silent, ({ service }) => service)].map(([service, all]) => {
      const pods = formatNames(all.map(({ backend }) => backend));
      return `whether ${service} works: ${pods} did not serve it at the start (${describeAnswer(all[0]?.start)})`;
    }),
    ...unrequestedParts(run.experiment, run.spec),
  ];
  const pages = new Set(outcomes.map(({ subject }) => `${subject.service} (${describeAnswer(subject.start)})`));
  const evidence =
    served.length === 0 ? { notChecked: "no pod served one at the start" } : { held: [...pages].join(", ") };
  const finding = reportOutcomes(run, context.timeline, outcomes, { kind: "dead-port" }) ?? evidence;
  return { finding: answers.length === 0 ? undefined : finding, blindSpots };
}
