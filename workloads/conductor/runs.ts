import { log } from "../../nodes/shared/log.ts";
import { messageOf } from "../../schema/errors.ts";
import { RunStore } from "./result-store.ts";
import { Run } from "./run.ts";
import type { RunDependencies } from "./scheduled-faults.ts";

const specFile = "spec.json";

/**
 * Completed runs stay on the volume so that their results can be collected again. At most ten are kept, and only the
 * newest two if less than half of the volume is free.
 */
const retention = { keep: 10, keepWhenScarce: 2, scarceShare: 0.5 };

/** The runs that this conductor knows: those stored on its volume, and those with a ConfigMap in its namespace. */
export class Runs {
  readonly #dataFolder: string;
  readonly #namespace: string;
  readonly #dependencies: RunDependencies;
  readonly #runs = new Map<string, Promise<Run | undefined>>();

  constructor(dataFolder: string, namespace: string, dependencies: RunDependencies) {
    this.#dataFolder = dataFolder;
    this.#namespace = namespace;
    this.#dependencies = dependencies;
  }

  /** Resumes the runs that were in progress when the previous conductor stopped. */
  async resume(): Promise<void> {
    for (const name of await RunStore.runs(this.#dataFolder)) {
      try {
        const run = await this.find(name);
        if (run !== undefined && !run.complete) {
          log("info", "resuming a run", { run: name, state: run.status().state });
        }
      } catch (error) {
        log("error", "a run on the volume cannot be read; skipping it", { run: name, error: messageOf(error) });
      }
    }
  }

  /** Returns the run with this ID, or undefined if it does not exist. There is only one instance per ID. */
  async find(name: string): Promise<Run | undefined> {
    const opening = this.#runs.get(name) ?? this.#open(name);
    this.#runs.set(name, opening);
    const run = await opening.catch((error: unknown) => {
      this.#runs.delete(name);
      throw error;
    });
    if (run === undefined) this.#runs.delete(name);
    return run;
  }

  /** Returns all runs that have been loaded since the conductor started, including resumed runs. */
  async all(): Promise<Run[]> {
    const runs = await Promise.all([...this.#runs.values()].map((run) => run.catch(() => undefined)));
    return runs.filter((run) => run !== undefined);
  }

  /**
   * Stops all other runs. A network has one run at a time. Any others were left behind by a command that could not stop
   * them, and their faults would affect the new run. Complete runs give up their spooled logs.
   */
  async stopOthers(wanted: Run): Promise<void> {
    const others = (await this.all()).filter((run) => run !== wanted);
    await Promise.all(others.map((run) => (run.complete ? run.diagnostics.release() : run.stop())));
  }

  /** Returns true if the network is still as a complete run left it, because no worker has joined another run since. */
  async isLatest(run: Run): Promise<boolean> {
    const lastJoinMs = (one: Run) => Math.max(...one.status().workers.map(({ joinedAtMs }) => joinedAtMs ?? 0));
    return run.complete && (await this.all()).every((other) => lastJoinMs(other) <= lastJoinMs(run));
  }

  /** Removes the oldest completed runs, whose results were collected long ago, to free space for a new run. */
  async #pruneOldRuns(newRun: string): Promise<void> {
    for (const name of await RunStore.findExpired(this.#dataFolder, retention, newRun)) {
      await new RunStore(this.#dataFolder, name).remove();
      this.#runs.delete(name);
      log("info", "an old run is removed from the volume", { run: name });
    }
  }

  async #open(name: string): Promise<Run | undefined> {
    const store = new RunStore(this.#dataFolder, name);
    const storedSpec = (await store.readFile(specFile))?.toString();
    const spec =
      storedSpec ?? (await this.#dependencies.kubernetes.configMapValue(this.#namespace, `run-${name}`, specFile));
    if (spec === undefined) {
      return undefined;
    }
    const run = new Run(spec, await store.readState(), store, this.#dependencies);
    if (storedSpec === undefined) {
      await this.#pruneOldRuns(name);
      await store.saveText(specFile, spec);
    }
    return run;
  }
}
