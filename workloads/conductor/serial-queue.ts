/** Does one thing after the other, in the order in which they are asked for; a failure is its caller's alone. */
export class OneAfterTheOther {
  #last: Promise<unknown> = Promise.resolve();

  do<Result>(act: () => Promise<Result>): Promise<Result> {
    const mine = this.#last.then(act);
    this.#last = mine.catch(() => undefined);
    return mine;
  }
}
