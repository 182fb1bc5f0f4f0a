/**
 * `POST /v1/conformance` takes the run specification of a custom network, and returns a {@link conformanceReplySchema}. It
 * needs the token of {@link conformanceTokenName}.
 */
import { z } from "zod";

export const conformancePath = "/v1/conformance";

/** No run can have this name. */
export const conformanceTokenName = "/conformance";

/** `log` is the standard error of the connector program. */
export const conformanceReplySchema = z.object({
  findings: z.array(z.object({ rule: z.string(), problem: z.string().optional() })),
  log: z.string(),
});
