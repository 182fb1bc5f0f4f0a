/** Works like `Promise.all`, but also waits for the other work if one part fails. */
export async function allFinished<Result>(work: readonly Promise<Result>[]): Promise<Result[]> {
  await Promise.allSettled(work);
  return await Promise.all(work);
}
