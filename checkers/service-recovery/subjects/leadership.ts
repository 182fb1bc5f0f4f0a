/** The subjects of `leadership`. A follower that never rejoins serves no operation anyway, so only its role shows that. */
import { judgeRecovery } from "../../shared/liveness/rule.ts";
import { doneEvent, failedEvent, type Judged } from "../../shared/liveness/subject.ts";
import type { LeaderPoll } from "../observations.ts";
import type { ServiceContext } from "./context.ts";

/** Returns the pod that most members named. */
export function leaderIn({ leaders }: LeaderPoll): string | undefined {
  const votes = Map.groupBy(
    Object.values(leaders).filter((leader) => leader !== null),
    (leader) => leader,
  );
  return [...votes].sort(([, one], [, other]) => other.length - one.length)[0]?.[0];
}

export function leadershipOutcomes(polls: readonly LeaderPoll[], { settings, timeline }: ServiceContext): Judged[] {
  const agreed = polls.map(leaderIn);
  const subjects = Object.entries(polls.at(-1)?.leaders ?? {}).map(([pod, named]) => {
    const events = polls.map(({ atMs, leaders }, index) =>
      (leaders[pod] === agreed[index] ? doneEvent : failedEvent)(atMs),
    );
    return {
      property: "leadership",
      name: `the leader at ${pod}`,
      absence: named === null ? `${pod} named no leader` : `${pod} followed ${named} instead of ${agreed.at(-1)}`,
      goodEvents: `answers of ${pod} named the common leader`,
      events,
      deadlineMs: settings.outageMs,
      hasNoUsualGaps: true,
    };
  });
  return judgeRecovery(subjects, timeline);
}
