import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { withStackLocks } from "../../engine/network/locks.ts";
import type { SetUpOptions } from "../../engine/run/set-up.ts";
import { fileInputError, messageOf, RunFailure } from "../../schema/errors.ts";
import type { Experiment } from "../../schema/experiment.ts";
import type { RunSpec } from "../../schema/run/spec.ts";
import { systemOf } from "../../schema/systems/index.ts";
import { loadConformance } from "../../workloads/core/conformance.ts";
import { readExperiment } from "../read-experiment.ts";
import { type CommandSession, openSession, setOption, targetCommand } from "../terminal/session.ts";

/** The number of lines of a connector's log that are shown if a rule is broken. */
const shownLogLines = 20;

/**
 * `orrery conformance <system> [url]`: tests a third-party server against the API that Orrery's drivers use, or against
 * the requests that an experiment defines. Without a URL, it tests the experiment's own network in the cluster.
 */
export const command = targetCommand()
  .argument("<system>", "system name, or an experiment file that defines requests")
  .argument("[url]", "base URL of the server, e.g. http://localhost:7070; default: deploy the experiment's network")
  .option(...setOption)
  .action(async (system: string, url: string | undefined, options: SetUpOptions) => {
    const session = openSession(options);
    const findings =
      url === undefined
        ? await checkInCluster(system, options, session)
        : await checkUrl(system, url, options, session);
    const lines = findings.map(({ rule, problem }) =>
      problem === undefined ? `kept    ${rule}` : `broken  ${rule}: ${problem}`,
    );
    session.console.result(lines.join("\n"), findings);
    const broken = findings.filter(({ problem }) => problem !== undefined).length;
    if (broken > 0) throw new RunFailure(`${url ?? system} violates ${broken} of ${findings.length} rules.`);
  });

const isFile = (system: string): boolean => system.includes(".");

async function checkInCluster(file: string, options: SetUpOptions, session: CommandSession) {
  const loaded = isFile(file) ? await readExperiment([file], session, options) : undefined;
  if (loaded?.experiment.network.system !== "custom")
    throw fileInputError("url", "only a custom network can be tested without a URL.", "Add the URL of a server.");
  // Pulumi and the Kubernetes client load slowly; errors in the file are reported first.
  const { deployNetwork } = await import("../../engine/run/run.ts");
  const { checkConformance } = await import("../../engine/run/check/conformance.ts");
  const { findings, log } = await withStackLocks(async (locks) => {
    const ready = await deployNetwork(loaded, options, locks, session);
    session.console.live("checking the rules in the cluster");
    return await checkConformance(loaded.experiment, ready, session.signals.command);
  });
  session.console.settle();
  if (log !== "" && findings.some(({ problem }) => problem !== undefined))
    session.console.warn(
      `the connector's log ends with:\n${log.trimEnd().split("\n").slice(-shownLogLines).join("\n")}`,
    );
  session.console.info(`the network stays deployed for the next run; \`orrery destroy ${file}\` removes it`);
  return findings;
}

async function checkUrl(system: string, url: string, options: SetUpOptions, session: CommandSession) {
  const experiment = isFile(system) ? (await readExperiment([system], session, options)).experiment : undefined;
  const checkServer = await loadConformance(experiment?.network.system ?? system);
  const parameters = experiment && {
    ...systemOf(experiment.network).client?.(experiment.network),
    timeoutMs: experiment.workload.timeout,
    section: experiment.network,
  };
  // A driver has none of the user's files, so a connector must not find them here either.
  const workingFolder = process.cwd();
  const emptyFolder = await mkdtemp(join(tmpdir(), "orrery-conformance-"));
  process.chdir(emptyFolder);
  try {
    const local = experiment && parameters && (await localParameters(experiment, parameters, system, session));
    return await checkServer(url, (rule) => session.console.live(rule), local);
  } finally {
    process.chdir(workingFolder);
    await rm(emptyFolder, { recursive: true, force: true });
    // A user's module may leave connections open. The timer forces an exit after the command has printed its errors.
    setTimeout(() => process.exit(), 0);
  }
}

/**
 * Returns the parameters without the requests of a connector program, which runs only in its own image.
 *
 * @throws InputError if no request remains or a module cannot run on this machine, which is not the server's fault
 */
async function localParameters(
  { network }: Experiment,
  parameters: RunSpec["parameters"],
  file: string,
  { console }: CommandSession,
): Promise<RunSpec["parameters"]> {
  if (network.system !== "custom" || network.connector === undefined) return parameters;
  const fix = `To test it in a pod, with the files of \`setup\`, omit the URL: orrery conformance ${file}`;
  if (typeof network.connector !== "string") {
    const { withoutCalls } = await import("../../workloads/custom/without-calls.ts");
    const http = withoutCalls(parameters);
    if (http === undefined) throw fileInputError("url", "the connector runs in its own image.", fix);
    if (http.omitted.length > 0)
      console.warn(`not checked, because the connector runs in its own image: ${http.omitted.join(", ")}. ${fix}`);
    return http.parameters;
  }
  const { loadUserConnector } = await import("../../workloads/custom/connector-module.ts");
  await loadUserConnector(network.connector).catch((error: unknown) => {
    throw fileInputError(file, messageOf(error), fix);
  });
  return parameters;
}
