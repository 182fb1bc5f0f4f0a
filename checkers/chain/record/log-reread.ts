import { noEntryPrefix } from "../tables.ts";
import { maxConcurrentReads } from "./member-blocks.ts";
import type { MemberWatch } from "./member-watch.ts";

/**
 * Rereads positions of a replicated log. Unlike a block hash, a log entry does not commit to earlier entries, so each
 * one must be checked. Logs are never pruned, so "no entry" is recorded and compared like any other result.
 *
 * @returns the number of positions that could not be read
 */
export async function rereadEntries(member: MemberWatch, positions: readonly number[]): Promise<number> {
  const { blocks } = member;
  if (blocks === undefined) return positions.length;
  blocks.logsRepeats = false;
  const isRead = async (position: number): Promise<boolean> => {
    const answer = member.canRead ? await blocks.request(position) : "failed";
    if (answer === "absent") blocks.acceptFinal(position, `${noEntryPrefix}${position}`);
    else if (answer !== "failed") blocks.accept(position, answer, true);
    return answer !== "failed";
  };
  const remaining = positions.values();
  let unread = 0;
  const work = async (): Promise<void> => {
    for (const position of remaining) if (!(await isRead(position)) && !(await isRead(position))) unread += 1;
  };
  await Promise.all(Array.from({ length: maxConcurrentReads }, work));
  return unread;
}
