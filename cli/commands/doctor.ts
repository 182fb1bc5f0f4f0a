import { styleText } from "node:util";
import { withStoredOptions } from "../../engine/network/pulumi/find-stack.ts";
import { doctorLinkFaultChecks, earlyFaultChecks } from "../../engine/run/check/fault-support.ts";
import { doctorFaultChecks, preflightChecks } from "../../engine/run/check/preflight.ts";
import { checkRequests } from "../../engine/run/check/trials.ts";
import { planFor } from "../../engine/run/plan/plan.ts";
import { type ChosenTarget, chooseTarget } from "../../engine/run/prepare/target.ts";
import { dockerfileCheck } from "../../images/dockerfile.ts";
import { EnvironmentError, fileInputError } from "../../schema/errors.ts";
import { exitCodes } from "../../schema/exit-codes.ts";
import type { Experiment } from "../../schema/experiment.ts";
import { kubeConfigOf } from "../../targets/kube-client.ts";
import type { Check } from "../../toolchain/doctor.ts";
import { OrreryHome } from "../../toolchain/home.ts";
import { readExperiment } from "../read-experiment.ts";
import { type CommandSession, type CommonOptions, openSession, setOption, targetCommand } from "../terminal/session.ts";

const statusLabels = {
  ok: styleText("green", "ok  "),
  warn: styleText("yellow", "warn"),
  fail: styleText("red", "fail"),
};

/**
 * `orrery doctor`: checks this machine and the cluster target. It creates nothing except the temporary objects that
 * test link fault support.
 */
export const command = targetCommand()
  .argument("[experiment...]", "experiment file; also runs its preflight checks against the cluster")
  .option(...setOption)
  .action(async (files: string[], options: CommonOptions) => {
    const session = openSession(options);
    if (files.length === 0 && options.set !== undefined) {
      const fix = "Pass one, or omit --set.";
      throw fileInputError("--set", "requires an experiment file.", fix);
    }
    const loaded = files.length === 0 ? undefined : await readExperiment(files, session, options);
    const chosen =
      loaded === undefined
        ? await chooseTarget(options, false)
        : await chooseTarget(await withStoredOptions(loaded.experiment.name, options));
    // `orrery images build` reads one file, without overrides.
    const file =
      files.length === 1 && options.set === undefined ? files.find((one) => /\.ya?ml$/.test(one)) : undefined;
    const checks = [
      ...(await chosen.module.preflight(chosen.settings)),
      ...(chosen.name === "local" ? [await dockerfileCheck(OrreryHome.fromEnvironment())] : []),
      ...(await clusterChecks(chosen, loaded?.experiment, file, session)),
    ];
    const width = Math.max(...checks.map((check) => check.name.length));
    const lines = checks.map((check) => {
      const fix = check.status === "ok" || check.fix === "" ? "" : `\n${" ".repeat(width + 8)}${check.fix}`;
      return `${statusLabels[check.status]}  ${check.name.padEnd(width)}  ${check.found}${fix}`;
    });
    session.console.result(lines.join("\n"), checks);
    if (checks.some((check) => check.status === "fail")) {
      process.exitCode = exitCodes.badInput;
    }
  });

/**
 * Checks that the cluster supports network faults and has enough free capacity for the experiment. An unreachable
 * cluster is reported as a failed check.
 */
async function clusterChecks(
  chosen: ChosenTarget,
  experiment: Experiment | undefined,
  file: string | undefined,
  { console }: CommandSession,
): Promise<Check[]> {
  const { module, settings } = chosen;
  // The options do not identify a cluster.
  if (experiment === undefined && (module.missing?.(settings) ?? []).length > 0) return [];
  try {
    const connection = await module.find(settings);
    if (connection !== undefined) {
      const checks =
        experiment === undefined
          ? []
          : [
              ...(await preflightChecks(chosen, connection, await planFor(chosen, { experiment }), file)),
              ...(await checkRequests(kubeConfigOf(connection), experiment)),
            ];
      const possible = [
        ...(await doctorFaultChecks(chosen, connection)),
        ...(await doctorLinkFaultChecks(chosen, connection, experiment)),
      ];
      return [...checks, ...possible.filter((one) => checks.every(({ name }) => name !== one.name))];
    }
    const open = experiment === undefined ? "it supports network faults" : `${experiment.name} fits`;
    console.info(`no ${chosen.name} cluster is running yet: \`up\` and \`run\` will check whether ${open}`);
    return experiment === undefined ? [] : await earlyFaultChecks(chosen, undefined, experiment);
  } catch (error) {
    if (!(error instanceof EnvironmentError)) throw error;
    return [{ name: "fit", status: "fail", found: error.what, needed: "a reachable cluster", fix: error.fix }];
  }
}
