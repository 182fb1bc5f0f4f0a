/**
 * The steps that run before a member starts. See docs/decisions/0027-setup-is-stored-in-secrets.md. `store` runs in the
 * setup Job, and `start` runs in an init container of each member. The second argument contains the step's settings as
 * JSON.
 */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { messageOf } from "../../schema/errors.ts";
import { type StartStep, type StoreStep, setupPath, setupSecrets } from "../../schema/network/setup.ts";
import { extractOnce, packArchive, unpackArchive } from "./archive.ts";
import { waitForNames } from "./wait-for-dns.ts";

/** A restarting pod waits only this long for DNS names, because other pods may be down once the network has started. */
const restartWaitMs = 3_000;

async function storeResult({ namespace, members, inputs, twins }: StoreStep): Promise<void> {
  const parts = packArchive(setupPath, members, twins);
  // Import lazily, because these modules would slow down every member start.
  const { inClusterAccess } = await import("../conductor/api-server.ts");
  const { Kubernetes } = await import("../conductor/kubernetes.ts");
  const { store } = await import("./store.ts");
  await store(new Kubernetes(await inClusterAccess(process.env)), namespace, inputs, parts);
}

async function start({ services, startedFile, setup }: StartStep): Promise<void> {
  if (setup !== undefined) {
    const { archive, ordinal, copyTo } = setup;
    const entries = unpackArchive(setupSecrets.map((name) => readFileSync(join(archive, name))));
    extractOnce(entries, "shared", join(setupPath, "shared"), join(setupPath, ".shared"));
    if (ordinal !== undefined) {
      extractOnce(entries, ordinal, join(setupPath, "member"), join(setupPath, ".member"));
      if (copyTo !== undefined) extractOnce(entries, ordinal, copyTo, join(copyTo, ".orrery-setup"));
    }
  }
  process.stdout.write(`waiting for the names of all pods of ${Object.keys(services).join(", ")}\n`);
  const hasStarted = async () => {
    do await delay(restartWaitMs);
    while (!existsSync(startedFile));
  };
  await Promise.race([waitForNames(services), hasStarted()]);
}

const [step, settings = ""] = process.argv.slice(2);
process.on("SIGTERM", () => process.exit(1)); // PID 1 of a container has no default signal handlers.
try {
  await (step === "store" ? storeResult : start)(JSON.parse(settings));
  process.exit(0);
} catch (error) {
  process.stderr.write(`${messageOf(error)}\n`);
  process.exit(1);
}
