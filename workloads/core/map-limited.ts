import pLimit from "p-limit";

/** Maps a list with at most `limit` concurrent calls, and returns the results in order. An error cancels the waiting calls. */
export async function mapLimited<A, B>(
  list: readonly A[],
  work: (item: A, index: number) => Promise<B>,
  limit = 4,
): Promise<B[]> {
  const limited = pLimit(limit);
  return await limited.map(list, work).finally(() => limited.clearQueue());
}
