/** The ports that Ingresses serve, as the first driver requests them at the start and at the end of a run. */
import { z } from "zod";

export const exposedPortSchema = z.strictObject({
  /** The name of the port's Service and Ingress. */
  name: z.string(),
  /** The host of the Ingress, which the requests carry. */
  host: z.string().optional(),
  tls: z.literal(true).optional(),
  /** The URLs inside the cluster, by pod. Pods without DNS names share one entry for their Service. */
  backends: z.record(z.string(), z.url({ protocol: /^http$/ })),
});
export type PlannedExposedPort = z.output<typeof exposedPortSchema>;

const pageAnswerSchema = z.strictObject({
  /** The path that gave the answer, after redirects. */
  path: z.string(),
  /** The HTTP status, or the reason why there is none, such as `ECONNREFUSED`. */
  status: z.union([z.int(), z.string()]),
});
export type PageAnswer = z.output<typeof pageAnswerSchema>;

/** The answers of one backend of an exposed port. */
export const backendAnswersSchema = z.strictObject({
  service: z.string(),
  backend: z.string(),
  /** The last answer of the start. Absent if no request could be sent. */
  start: pageAnswerSchema.optional(),
  /** The answers after the load, with their times in Unix milliseconds. */
  end: z.array(pageAnswerSchema.extend({ atMs: z.number() })),
});
export type BackendAnswers = z.output<typeof backendAnswersSchema>;

/** Ranks a page or a redirect above a refusal, and a refusal above a failure. */
export function rankOf({ status }: PageAnswer): number {
  if (typeof status === "string" || status >= 500) return 0;
  return status < 400 ? 2 : 1;
}

/** Returns true if a backend answered at the start, so that later answers can be compared with that one. */
export const hasAnswered = (answers: BackendAnswers): answers is BackendAnswers & { start: PageAnswer } =>
  answers.start !== undefined && rankOf(answers.start) > 0;
