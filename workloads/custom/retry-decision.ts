import type { MemberResponse, RetryDecision } from "../core/exchange.ts";
import type { ParsedResponse } from "./parse-response.ts";

/**
 * Statuses that mean the request was not processed and should go to another server: redirects, Misdirected Request and
 * Too Early.
 */
const refusedStatuses = [307, 308, 421, 425];
/**
 * Statuses of a member that failed or redirected, but may still have processed the request. Some services respond to a
 * successful POST with 302, and HTTP does not guarantee that 429 is sent before any processing.
 */
const undecidedStatuses = [301, 302, 408, 429, 500, 502, 503, 504];

/**
 * Returns a function that decides whether to retry a response on another member. Unlisted errors, such as 400, 401,
 * 404, 409 and 412, concern the request itself, so all members would return them.
 */
export function compileRetryDecision(
  parse: (answer: MemberResponse) => ParsedResponse,
): (answer: MemberResponse) => RetryDecision {
  return (answer) => {
    const { status } = answer;
    const parsed = parse(answer);
    if (!("code" in parsed) || parsed.isFinal) return "final";
    if (refusedStatuses.includes(status)) return "refused";
    // Services that always return 200 report in the body that they are not the leader.
    return status < 300 || undecidedStatuses.includes(status) ? "undecided" : "final";
  };
}
