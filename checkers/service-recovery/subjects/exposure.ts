/** The subjects of `exposure`: the backends of the ports that Ingresses serve. */
import { isReadyPod, type PodRecord } from "../../../schema/network/member-pods.ts";
import { type BackendAnswers, hasAnswered, type PageAnswer, rankOf } from "../../../schema/run/exposed-port.ts";
import { exemptPods } from "../../../schema/run/spec.ts";
import { judgeRecovery } from "../../shared/liveness/rule.ts";
import { doneEvent, failedEvent } from "../../shared/liveness/subject.ts";
import type { ServiceContext } from "./context.ts";

export const describeAnswer = (answer: PageAnswer | undefined): string =>
  answer === undefined ? "no address" : `GET ${answer.path}: ${answer.status}`;

/** Returns 1 for a better answer than at the start, and -1 for a worse one. The requests themselves can cause a 429. */
const changeOf = (answer: PageAnswer, start: PageAnswer | undefined): number =>
  start === undefined || answer.status === 429 ? 0 : Math.sign(rankOf(answer) - rankOf(start));

export function exposureOutcomes(all: readonly BackendAnswers[], pods: readonly PodRecord[], context: ServiceContext) {
  const { spec, settings, timeline } = context;
  // An Ingress avoids unready pods, which the experiment may allow.
  const unready = pods.filter((pod) => pod.goneAtMs === null && !isReadyPod(pod)).map(({ pod }) => pod);
  const exempt = [...exemptPods(spec), ...(settings.waived.includes("readiness") ? unready : [])];
  const backends = all.filter(({ backend }) => !exempt.includes(backend));
  // If only some pods serve a port, such as the leader, other pods may take over.
  const balances = new Map<string, number>();
  for (const { service, start, end } of backends) {
    for (const answer of end) {
      const round = `${service} ${answer.atMs}`;
      balances.set(round, (balances.get(round) ?? 0) + changeOf(answer, start));
    }
  }
  const subjects = backends.filter(hasAnswered).map(({ service, backend, start, end }) => {
    const bad = end.filter((one) => changeOf(one, start) < 0 && (balances.get(`${service} ${one.atMs}`) ?? 0) < 0);
    return {
      property: "exposure",
      name: service === backend ? service : `${service} at ${backend}`,
      service,
      start,
      absence: `${backend} did not serve ${service === backend ? "its page" : service}`,
      codes: bad.slice(-1).map(describeAnswer),
      events: end.map((answer) => (bad.includes(answer) ? failedEvent : doneEvent)(answer.atMs)),
      deadlineMs: Math.max(settings.outageMs, settings.unreadyMs),
      hasNoUsualGaps: true,
    };
  });
  return judgeRecovery(subjects, timeline);
}
