import type { MemberFeed } from "../core/connector.ts";
import { followBlocks } from "./blocks.ts";

/**
 * Follows the blocks of one member. A transaction counts as visible when the member reports a block that contains it. A
 * new stream resumes after the last block of the previous one, so nothing is missed. No member timestamp is used,
 * because block timestamps have a resolution of one second and are the same on all members.
 *
 * @throws Error if the stream cannot be opened or is interrupted.
 */
export async function followFeed(feed: MemberFeed, signal: AbortSignal): Promise<void> {
  const after = feed.cursor === null ? null : Number(feed.cursor);
  await followBlocks(
    feed.endpoint.attributes?.ws ?? "",
    after,
    {
      opened: (isComplete, base) =>
        feed.delivered((delivery) => {
          delivery.opened(isComplete);
          delivery.reached(String(base));
        }),
      block: ({ number, transactions }, replayed) =>
        feed.delivered((delivery) => {
          for (const transaction of transactions) {
            delivery.seen(transaction, undefined, replayed);
          }
          delivery.reached(String(number));
        }),
    },
    signal,
  );
}
