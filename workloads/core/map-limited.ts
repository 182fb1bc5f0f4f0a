/** Maps a list with at most `limit` concurrent calls, and returns the results in order. */
export async function mapLimited<A, B>(
  list: readonly A[],
  work: (item: A, index: number) => Promise<B>,
  limit = 4,
): Promise<B[]> {
  const results: B[] = [];
  const entries = list.entries();
  const processEntries = async (): Promise<void> => {
    for (const [index, item] of entries) {
      results[index] = await work(item, index);
    }
  };
  await Promise.all(Array.from({ length: limit }, processEntries));
  return results;
}
