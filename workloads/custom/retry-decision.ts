import type { Answer, Bearing } from "../core/exchange.ts";
import type { Meaning } from "./parse-response.ts";

/** By HTTP's rules the request was not carried out, and somebody else is to be asked: redirects, Misdirected Request, Too Early. */
const refusals = [307, 308, 421, 425];
/**
 * This member has failed, or sends the client on; it may have done it all the same. Some services answer a POST that they
 * have carried out with 302, and no rule says that 429 comes before any work.
 */
const undecided = [301, 302, 408, 429, 500, 502, 503, 504];

/**
 * Whether another member may serve where one did not. Other errors, such as 400, 401, 404, 409 and 412, are about the request
 * itself: all members would give them.
 */
export function compileBearing(meaningOf: (answer: Answer) => Meaning): (answer: Answer) => Bearing {
  return (answer) => {
    const { status } = answer;
    const meaning = meaningOf(answer);
    if (!("code" in meaning) || meaning.isFinal) return "final";
    if (refusals.includes(status)) return "refused";
    // Services with a status of 200 for everything say in the body that they do not lead.
    return status < 300 || undecided.includes(status) ? "undecided" : "final";
  };
}
