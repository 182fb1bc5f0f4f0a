import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { stringify } from "yaml";
import { changesLinks, planRun, runDeadlineSeconds } from "../../../../components/workload/run-spec.ts";
import { registeredBuiltInCheckers } from "../../../../schema/checkers/registry.ts";
import type { Experiment } from "../../../../schema/experiment.ts";
import { parseExperiment } from "../../../../schema/load.ts";
import { type RunSpec, runSpecSchema } from "../../../../schema/run/spec.ts";
import { sleepUntil } from "../../../../workloads/core/clock.ts";
import type { Machine } from "../../../../workloads/core/machine.ts";
import { resultFiles, runPhases } from "../../../../workloads/core/worker-phases.ts";
import { connect } from "../../../../workloads/custom/connector.ts";
import { planLinkAgents } from "../../results/link-results.ts";
import { environment } from "../../results/results.ts";
import { experimentFileOf } from "../experiment-file.ts";
import { loadFromMs, type Timeline } from "../timeline.ts";
import { startChain } from "./chain.ts";
import { Conductor } from "./conductor.ts";
import { Store } from "./store.ts";
import { runInWorld } from "./substitutes.ts";
import { endpointOf } from "./transport.ts";
import { type Program, World } from "./world.ts";

/**
 * Runs the real driver, connector and recorders against a simulated network, and writes an ordinary run folder.
 *
 * @returns the virtual time from the end of the load until the last worker finished, in milliseconds
 */
export async function simulate(timeline: Timeline, folder: string): Promise<number> {
  const { design } = timeline;
  const source = stringify(experimentFileOf(timeline));
  const { experiment } = parseExperiment(source, "simulated.yaml");
  const spec = specOf(experiment, timeline);
  const world = new World(timeline);
  const program = design.kind === "chain" ? startChain(world, design) : new Store(world, design);
  const conductor = new Conductor(world, spec);
  world.at(loadFromMs + 1000 * runDeadlineSeconds(experiment), () => {
    throw new Error("the workers did not finish before the deadline of their Job");
  });

  const started = [];
  for (let worker = 0; worker < spec.workers; worker += 1)
    started.push(await startWorker(spec, worker, { world, program, conductor }));
  const work = Promise.all(started.map(({ finished }) => finished));
  const log = await runInWorld(world, program, work);
  const workers = await work;

  for (const [worker, { output }] of workers.entries()) {
    const own = join(folder, "workers", String(worker));
    await mkdir(own, { recursive: true });
    for (const [name, write] of Object.entries(resultFiles(output))) await write(join(own, name));
  }
  const files = {
    "experiment.yaml": source,
    "spec.json": JSON.stringify(spec),
    "conductor.json": JSON.stringify(conductor.result(workers.map(({ doneAtMs }) => doneAtMs))),
    "environment.json": JSON.stringify(environment),
    "driver.log": log,
  };
  for (const [name, text] of Object.entries(files)) await writeFile(join(folder, name), text);
  return world.nowMs - timeline.loadToMs;
}

function specOf(experiment: Experiment, { members }: Timeline): RunSpec {
  const endpoints = members.map(endpointOf).sort((one, other) => one.ordinal - other.ordinal);
  const planned = planRun(experiment, "19700102-034640-0000", {
    namespace: "simulated",
    endpoints,
    podSelector: {},
    conductorUrl: "http://conductor",
    ...(changesLinks(experiment) && planLinkAgents({}, endpoints)),
  });
  return runSpecSchema.parse(JSON.parse(JSON.stringify(planned)));
}

interface Simulation {
  readonly world: World;
  readonly program: Program;
  readonly conductor: Conductor;
}

/** Starts a worker, and returns once it has loaded its recorders. From then on, it waits only for the virtual clock. */
async function startWorker(spec: RunSpec, worker: number, { world, program, conductor }: Simulation) {
  const connector = await connect(spec, { worker });
  const idle = Promise.withResolvers<void>();
  const runEnded = new AbortController();
  const over = new AbortController();
  const finished = runPhases(
    { spec, worker, pod: `driver-${worker}`, node: "local" },
    {
      system: program.queries,
      checkers: registeredBuiltInCheckers(),
      connector,
      conductor: {
        reachSecondStart: () => conductor.reachSecondStart(),
        status: () => conductor.status(),
        progress: (report) => conductor.progress(worker, report),
      },
      machine: quietMachine(world, idle.resolve),
      startAtMs: loadFromMs,
      stop: runEnded.signal,
      runEnded,
      over: over.signal,
      beginTelemetry: () => undefined,
      before: undefined,
      secrets: [],
    },
  ).then(async (output) => {
    over.abort();
    await connector.close();
    return { output, doneAtMs: world.nowMs };
  });
  await Promise.race([idle.promise, finished]);
  return { finished };
}

/** Returns a machine with an exact clock and CPU to spare. */
function quietMachine({ clock }: World, onIdle: () => void): Machine {
  const offset = { offsetMs: 0, roundTripMs: 0.1 };
  return {
    clock,
    measureIdleNoise: async () => void onIdle(),
    watchHealth: async ({ toUs }) => {
      await sleepUntil(clock, toUs);
      return { eventLoopDelayMs: { p50: 0, p99: 0, max: 0 }, cpu: null, supply: [] };
    },
    watchSupply: async () => [],
    compareClocks: async () => ({ ...offset, end: offset, wallStepMs: 0 }),
  };
}
