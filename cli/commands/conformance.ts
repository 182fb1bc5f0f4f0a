import { Command } from "commander";
import { RunFailure } from "../../schema/errors.ts";
import { systemOf } from "../../schema/systems/index.ts";
import { loadConformance } from "../../workloads/core/conformance.ts";
import { readExperiment } from "../read-experiment.ts";
import { type CommandSession, type CommonOptions, openSession, setOption } from "../terminal/session.ts";

/**
 * `orrery conformance <system> <url>`: tests a third-party server against the API that Orrery's drivers use, or against
 * the requests that an experiment defines.
 */
export const command = new Command()
  .argument("<system>", "system name, or an experiment file that defines requests")
  .argument("<url>", "base URL of the server, e.g. http://localhost:7070")
  .option(...setOption)
  .option("--json", "print the findings as JSON")
  .action(async (system: string, url: string, options: CommonOptions) => {
    const session = openSession(options);
    const { name, parameters } = system.includes(".")
      ? await readSystemParameters(system, session, options)
      : { name: system };
    const checkServer = await loadConformance(name);
    // A user's module may leave connections open. The timer forces an exit after the command has printed its errors.
    const end = () => setTimeout(() => process.exit(), 0);
    const findings = await checkServer(url, (rule) => session.console.live(rule), parameters).finally(end);
    const lines = findings.map(({ rule, problem }) =>
      problem === undefined ? `kept    ${rule}` : `broken  ${rule}: ${problem}`,
    );
    session.console.result(lines.join("\n"), findings);
    const broken = findings.filter(({ problem }) => problem !== undefined).length;
    if (broken > 0) throw new RunFailure(`${url} violates ${broken} of ${findings.length} rules.`);
  });

/** Reads an experiment file and returns its system name and the client parameters that its runs would use. */
async function readSystemParameters(file: string, session: CommandSession, options: CommonOptions) {
  const { network, workload } = (await readExperiment([file], session, options)).experiment;
  return {
    name: network.system,
    parameters: { ...systemOf(network).client?.(network), timeoutMs: workload.timeout, section: network },
  };
}
