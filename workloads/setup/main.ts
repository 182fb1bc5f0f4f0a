/**
 * Orrery's own steps in the start of a network. See docs/decisions/0027-setup-is-stored-in-secrets.md. `clock` and
 * `store` run in the setup Job, `start` runs in an init container of each pod, and `await` runs in a Job of its own. The
 * second argument contains the step's settings as JSON.
 */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import {
  type AwaitStep,
  type ClockStep,
  type SetupSteps,
  type StartStep,
  type StoreStep,
  setupPath,
  setupSecrets,
  startTimeVariable,
} from "../../schema/network/setup.ts";
import { extractOnce, packArchive, unpackArchive } from "./archive.ts";
import { waitForNames } from "./wait-for-dns.ts";

/** A restarting pod waits only this long for DNS names, because other pods may be down once the network has started. */
const restartWaitMs = 3_000;

/** Imports the client lazily, like the steps that use it, because these modules would slow down every member start. */
async function connect() {
  const { inClusterAccess } = await import("../conductor/api-server.ts");
  const { Kubernetes } = await import("../conductor/kubernetes.ts");
  return new Kubernetes(await inClusterAccess(process.env));
}

async function clock(settings: ClockStep): Promise<void> {
  const { chooseStartTime } = await import("./start-time.ts");
  await chooseStartTime(await connect(), settings);
}

async function storeResult({ namespace, members, inputs, twins, groups }: StoreStep): Promise<void> {
  const parts = packArchive(setupPath, members, twins, groups);
  const { store } = await import("./store.ts");
  await store(await connect(), namespace, inputs, parts);
}

async function awaitStart(settings: AwaitStep): Promise<void> {
  const { awaitStartTime } = await import("./start-time.ts");
  await awaitStartTime(await connect(), settings, Number(process.env[startTimeVariable]));
}

async function start({ services, startedFile, setup }: StartStep): Promise<void> {
  if (setup !== undefined) {
    const { archive, ordinal, group = "", copyTo } = setup;
    const entries = unpackArchive(setupSecrets.map((name) => readFileSync(join(archive, name))));
    extractOnce(entries, "shared", join(setupPath, "shared"), join(setupPath, ".shared"));
    if (ordinal !== undefined) {
      const folder = join(group, ordinal);
      extractOnce(entries, folder, join(setupPath, "member"), join(setupPath, ".member"));
      if (copyTo !== undefined) extractOnce(entries, folder, copyTo, join(copyTo, ".orrery-setup"));
    }
  }
  if (startedFile === undefined) return;
  process.stdout.write(`waiting for the names of all pods of ${Object.keys(services).join(", ")}\n`);
  const hasStarted = async () => {
    do await delay(restartWaitMs);
    while (!existsSync(startedFile));
  };
  await Promise.race([waitForNames(services), hasStarted()]);
}

const steps = { clock, store: storeResult, start, await: awaitStart };
const [step, settings = ""] = process.argv.slice(2);
process.on("SIGTERM", () => process.exit(1)); // PID 1 of a container has no default signal handlers.
try {
  await steps[step as keyof SetupSteps](JSON.parse(settings));
  process.exit(0);
} catch (error) {
  // This module loads the schema library, which would slow down every member start.
  const { messageOf } = await import("../../schema/errors.ts");
  process.stderr.write(`${messageOf(error)}\n`);
  process.exit(1);
}
