import { mkdir, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { stringify } from "yaml";
import { changesLinks, planRun, runDeadlineSeconds } from "../../../../components/workload/run-spec.ts";
import { registeredBuiltInCheckers } from "../../../../schema/checkers/registry.ts";
import type { Experiment } from "../../../../schema/experiment.ts";
import { parseExperiment } from "../../../../schema/load.ts";
import { logFile } from "../../../../schema/logs/log-format.ts";
import { type RunSpec, runSpecSchema } from "../../../../schema/run/spec.ts";
import { sleepUntil } from "../../../../workloads/core/clock.ts";
import type { Machine } from "../../../../workloads/core/machine.ts";
import { resultFiles, runPhases } from "../../../../workloads/core/worker-phases.ts";
import { connect } from "../../../../workloads/custom/connector.ts";
import { planLinkAgents } from "../../results/link-results.ts";
import { environment } from "../../results/results.ts";
import { experimentFileOf } from "../experiment-file.ts";
import { loadFromMs, startsFromSaved, type Timeline } from "../timeline.ts";
import { startChain } from "./chain.ts";
import { Conductor, canCrash } from "./conductor.ts";
import { scheduleRejoinChecks } from "./rejoin-checks.ts";
import { writeSavedNetwork } from "./saved-network.ts";
import { watchOutages } from "./service-probes.ts";
import { Store } from "./store.ts";
import { runInWorld } from "./substitutes.ts";
import { endpointOf } from "./transport.ts";
import { type Facts, type Program, World } from "./world.ts";

/**
 * Runs the real driver, connector and recorders against a simulated network, and writes an ordinary run folder.
 *
 * @returns what really happened, and the virtual time from the end of the load until the last worker finished
 */
export async function simulate(timeline: Timeline, folder: string): Promise<{ facts: Facts; waitedMs: number }> {
  const { design, defect } = timeline;
  const savedFile = resolve(folder, "network.orrery");
  if (startsFromSaved(timeline)) await writeSavedNetwork(savedFile, timeline);
  const source = stringify(experimentFileOf(timeline, savedFile));
  const { experiment } = parseExperiment(source, "simulated.yaml");
  const spec = specOf(experiment, timeline);
  const world = new World(timeline);
  const program = design.kind === "chain" ? startChain(world, design) : new Store(world, design);
  const conductor = new Conductor(world, spec, scheduleRejoinChecks(world, program, spec));
  world.at(loadFromMs + 1000 * runDeadlineSeconds(experiment), () => {
    throw new Error("the workers did not finish before the deadline of their Job");
  });

  if (defect?.kind === "lost saved data" || (defect?.kind === "crash" && canCrash(world.timeline, defect)))
    world.at(defect.fromMs, () => world.noteDefect());

  const started = [];
  for (let worker = 0; worker < spec.workers; worker += 1)
    started.push(await startWorker(spec, worker, { world, program, conductor }));
  const work = Promise.all(started.map(({ finished }) => finished));
  const outages = watchOutages(world, work);
  const log = await runInWorld(world, program, outages);
  const workers = await work;
  program.finish();
  world.finish();

  for (const [worker, { output }] of workers.entries()) {
    const own = join(folder, "workers", String(worker));
    await mkdir(own, { recursive: true });
    for (const [name, write] of Object.entries(resultFiles(output))) await write(join(own, name));
  }
  const files = {
    "experiment.yaml": source,
    "spec.json": JSON.stringify(spec),
    "conductor.json": JSON.stringify({
      ...conductor.result(workers.map(({ doneAtMs }) => doneAtMs)),
      outages: await outages,
    }),
    "environment.json": JSON.stringify(environment),
    "driver.log": log,
    [logFile]: conductor.logLines.map((line) => `${JSON.stringify(line)}\n`).join(""),
  };
  for (const [name, text] of Object.entries(files)) await writeFile(join(folder, name), text);
  return { facts: world.facts, waitedMs: world.nowMs - timeline.loadToMs };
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
      machine: machineOf(world, idle.resolve),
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

/** Returns a machine with an exact clock. Its drivers are never late, even if the members lack CPU. */
function machineOf(world: World, onIdle: () => void): Machine {
  const { clock } = world;
  const offset = { offsetMs: 0, roundTripMs: 0.1 };
  const supplySince = (fromUs: number) =>
    Array.from({ length: Math.ceil((clock.nowUs() - fromUs) / 1e6) }, (_, second) => {
      const atMs = fromUs / 1000 + 1000 * second;
      const times = { fromMs: atMs - loadFromMs, toMs: atMs - loadFromMs + 1000 };
      const nodeBusy = world.isShortOfCpu(atMs + 500) ? 1 : 0.3;
      return { ...times, loopBusy: 0.1, waited: 0, throttled: 0, nodeBusy, nodeStolen: 0 };
    });
  return {
    clock,
    measureIdleNoise: async () => void onIdle(),
    watchHealth: async ({ fromUs, toUs }) => {
      await sleepUntil(clock, toUs);
      return { eventLoopDelayMs: { p50: 0, p99: 0, max: 0 }, cpu: null, supply: supplySince(fromUs) };
    },
    watchSupply: (_, ended) => {
      const fromUs = clock.nowUs();
      return new Promise((done) => ended.addEventListener("abort", () => done(supplySince(fromUs))));
    },
    compareClocks: async () => ({ ...offset, end: offset, wallStepMs: 0 }),
  };
}
