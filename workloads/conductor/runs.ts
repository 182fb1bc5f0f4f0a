import { log } from "../../nodes/shared/log.ts";
import { messageOf } from "../../schema/errors.ts";
import { Run } from "./run.ts";
import type { RunDependencies } from "./scheduled-faults.ts";
import { RunStore } from "./store.ts";

const specFile = "spec.json";

/**
 * Complete runs stay on the volume for as long as there is room, so that they can be collected again: ten at most, and
 * only the newest two where less than half of it is free.
 */
const retention = { keep: 10, keepWhenScarce: 2, scarceShare: 0.5 };

/** Every run this conductor knows: those on its volume, and those whose ConfigMap is in its namespace. */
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

  /** Takes up the runs that were under way when the last conductor ended. */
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

  /** A run by its id, or undefined when there is none; never two of the same. */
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

  /** Runs that have been asked for since the start, and those that were under way then. */
  async all(): Promise<Run[]> {
    const runs = await Promise.all([...this.#runs.values()].map((run) => run.catch(() => undefined)));
    return runs.filter((run) => run !== undefined);
  }

  /**
   * Ends all runs but one. A network has one run at a time; others are left over from a command that could not stop them,
   * and their faults would hit the new one.
   */
  async stopOthers(wanted: Run): Promise<void> {
    const others = (await this.all()).filter((run) => run !== wanted && !run.complete);
    await Promise.all(others.map((run) => run.stop()));
  }

  /** Removes the oldest complete runs, which were collected long ago, before a new one needs the volume. */
  async #makeRoom(newRun: string): Promise<void> {
    for (const name of await RunStore.expendable(this.#dataFolder, retention, newRun)) {
      await new RunStore(this.#dataFolder, name).remove();
      this.#runs.delete(name);
      log("info", "an old run is removed from the volume", { run: name });
    }
  }

  async #open(name: string): Promise<Run | undefined> {
    const store = new RunStore(this.#dataFolder, name);
    const kept = (await store.readFile(specFile))?.toString();
    const spec = kept ?? (await this.#dependencies.kubernetes.configMapValue(this.#namespace, `run-${name}`, specFile));
    if (spec === undefined) {
      return undefined;
    }
    const run = new Run(spec, await store.readState(), store, this.#dependencies);
    if (kept === undefined) {
      await this.#makeRoom(name);
      await store.keepText(specFile, spec);
    }
    return run;
  }
}
