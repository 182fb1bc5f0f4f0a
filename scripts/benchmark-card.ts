/**
 * Compares the time of a report card's twelve crash and link scenarios with that of another checkout and one slot. It uses the
 * embedded cluster, and needs root.
 *
 *     node scripts/benchmark-card.ts <light | cometbft> [other checkout] [cards = 3]
 */
import { cp, mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { execute } from "../test/support/cli.ts";

const light = `schema: orrery/v1
name: light
network: {system: kv, replicas: 3, cpu: 100m}
workload:
  operations: {put: 1, get: 1}
  arrival: {rate: 20/s}
  phases: {warmup: 5s, measure: 20s}
`;

const [network = "light", other = "", cards = "3"] = process.argv.slice(2);
const folder = await mkdtemp(join(tmpdir(), "orrery-card-"));

async function experimentIn(checkout: string): Promise<string> {
  const text = network === "light" ? light : await readFile(join(checkout, `examples/${network}.yaml`), "utf8");
  const file = join(folder, `${network}.yaml`);
  await cp(join(checkout, "examples/setup"), join(folder, "setup"), { recursive: true });
  await writeFile(file, text.replace(/^card:.*\n/m, "")); // The other checkout may not have the planned restarts.
  return file;
}

/** Runs a card, prints its result, and returns its seconds. Builds and the start of the cluster come before. */
async function measure(checkout: string, slots: string): Promise<number> {
  const orrery = async (...args: string[]) => {
    const onStderr = (text: string) => process.stderr.write(text);
    const outcome = await execute(process.execPath, ["cli/orrery.js", ...args], { cwd: checkout, onStderr });
    if (outcome.code > 2) throw new Error(`orrery ${args[0]} exited with ${outcome.code}, so its time does not count`);
    return outcome;
  };
  const file = await experimentIn(checkout);
  await orrery("images", "build", "driver", "fault-agent", "shell", file);
  await orrery("env", "--tools");
  await orrery("local", "down"); // Each checkout starts the cluster with its own settings.
  await orrery("local", "up");
  const results = await mkdtemp(join(folder, "results-"));
  const startMs = performance.now();
  const { stdout } = await orrery("check", file, "--parallel", slots, "--results", results);
  const seconds = (performance.now() - startMs) / 1000;
  const summaries = (await readdir(results, { recursive: true })).filter((path) => path.endsWith("summary.json"));
  const verdicts = await Promise.all(
    summaries.map(async (path) => JSON.parse(await readFile(join(results, path), "utf8")).verdict),
  );
  const invalid = `${verdicts.filter((verdict) => verdict === "invalid").length} of ${verdicts.length} runs invalid`;
  console.log(
    `${checkout}, --parallel ${slots}: ${Math.round(seconds)} s, ${invalid}, ${/^[A-Z]+: .*/m.exec(stdout)?.[0]}`,
  );
  return seconds;
}

try {
  const times: number[] = [];
  for (let card = 0; card < Number(cards); card += 1) times.push(await measure(resolve("."), "auto"));
  if (other !== "") {
    const before = await measure(resolve(other), "1");
    console.log(
      `share of the other checkout's time: ${times.map((one) => `${Math.round((100 * one) / before)} %`).join(", ")}`,
    );
  }
} finally {
  await rm(folder, { recursive: true, force: true });
}
