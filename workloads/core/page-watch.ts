/** Collects the answers of the exposed ports at the start and at the end of a run. */
import { type BackendAnswers, hasAnswered } from "../../schema/run/exposed-port.ts";
import { sleepUntil } from "./clock.ts";
import { mapLimited } from "./map-limited.ts";
import type { requestPage } from "./page-request.ts";
import type { DriverWorker } from "./recorder.ts";

const pauseUs = 1_000_000;
const maxConcurrentRequests = 32;

type Worker = Pick<DriverWorker, "spec" | "clock" | "startUs" | "over">;

interface PageLimits {
  /** The time for which a backend is asked for its first answer. */
  readonly windowMs: number;
  /** The time limits of a request at the start and at the end. */
  readonly firstPageMs: number;
  readonly lastPageMs: number;
}

interface Backend {
  readonly answers: BackendAnswers;
  ask(limitMs: number): ReturnType<typeof requestPage>;
}

export class PageWatch {
  readonly #worker: Worker;
  readonly #limits: PageLimits;
  readonly #backends: readonly Backend[];
  #round: Promise<unknown> | undefined;

  constructor(worker: Worker, limits: PageLimits, request: typeof requestPage) {
    this.#worker = worker;
    this.#limits = limits;
    this.#backends = (worker.spec.exposed ?? []).flatMap(({ name: service, backends, ...site }) =>
      Object.entries(backends).map(([backend, url]) => ({
        answers: { service, backend, end: [] },
        ask: (limitMs: number) => request({ ...site, url, limitMs }, worker.over),
      })),
    );
    void this.#pollAtStart();
  }

  /** Asks the backends again, and returns all answers so far. It does not wait for a backend that hangs. */
  async poll(atMs: number): Promise<BackendAnswers[]> {
    this.#round ??= this.#pollAtEnd(atMs).finally(() => {
      this.#round = undefined;
    });
    await Promise.race([this.#round, this.#pause()]);
    return structuredClone(this.#backends.map(({ answers }) => answers));
  }

  async #pollAtStart(): Promise<void> {
    const { clock, over, startUs = 0 } = this.#worker;
    const record = async ({ answers, ask }: Backend): Promise<void> => {
      answers.start = await ask(this.#limits.firstPageMs);
    };
    await sleepUntil(clock, startUs, over);
    while (!over.aborted && clock.nowUs() < startUs + 1000 * this.#limits.windowMs) {
      const silent = this.#backends.filter(({ answers }) => !hasAnswered(answers));
      if (silent.length === 0) return;
      await mapLimited(silent, record, maxConcurrentRequests);
      await this.#pause();
    }
  }

  /** Asks all backends of the ports at which any backend answered at the start. */
  async #pollAtEnd(atMs: number): Promise<void> {
    const served = new Set(this.#backends.flatMap(({ answers }) => (hasAnswered(answers) ? answers.service : [])));
    const backends = this.#backends.filter(({ answers }) => served.has(answers.service));
    const received = await mapLimited(backends, ({ ask }) => ask(this.#limits.lastPageMs), maxConcurrentRequests);
    // The answers of a round are compared with each other, so they are added together.
    for (const [index, answer] of received.entries())
      if (answer !== undefined) backends[index]?.answers.end.push({ atMs, ...answer });
  }

  #pause(): Promise<void> {
    const { clock, over } = this.#worker;
    return sleepUntil(clock, clock.nowUs() + pauseUs, over);
  }
}
