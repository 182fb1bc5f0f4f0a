/** Runs tasks one at a time in the order of submission. A failed task rejects only its own promise. */
export class OneAfterTheOther {
  #last: Promise<unknown> = Promise.resolve();

  do<Result>(act: () => Promise<Result>): Promise<Result> {
    const mine = this.#last.then(act);
    this.#last = mine.catch(() => undefined);
    return mine;
  }
}
