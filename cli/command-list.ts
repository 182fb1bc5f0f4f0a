import type { Command } from "commander";
import { systemCommands } from "./system-commands.ts";

/** The commands that `--help` starts with. */
export const firstSteps = `Get a report card for an example blockchain:
  orrery new cometbft
  orrery check cometbft.yaml`;

/** The commands as `--help` lists them. Each group heading maps usage lines to descriptions. */
export const commandGroups: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  "Get started:": {
    "new [options] [system]": "copy an example blockchain, experiment or study into a new or existing project",
    "doctor [options] [experiment...]": "check this machine and the cluster target",
    "check [options] <experiment>": "get a report card: one verdict for each standard crash, partition and other fault",
  },
  "Run experiments:": {
    "run [options] <experiment...>": "deploy, run and judge an experiment (exit code 0 pass, 1 fail, 2 invalid)",
    "rerun [options] <run>": "repeat a run with the same seed and cluster, and list what differs",
    "study [options] <file>": "run scenarios, sweep parameters, find the highest passing value, or search for faults",
    "bisect [options] <experiment>":
      "find the first image that regressed or fails (exit code 0 none, 1 found, 5 inconclusive)",
    "watch [options] [experiment]": "watch a run in progress; Ctrl-C does not stop the run",
    "collect [options] <run>": "collect and judge a run whose command was killed (same exit codes as run)",
  },
  "Analyze results:": {
    "results [options] [experiment]": "list runs and their verdicts",
    "ui [options] [run]": "open the web UI: live runs, past runs and comparisons",
    "logs [options] <run>": "print a run's member logs, faults and exits in time order",
    "sql [options] <run...>": "query blocks, halts, signers and other raw results with DuckDB SQL (read-only)",
    "report [options] <run>": "regenerate a run's summary and report from its raw results",
    "compare [options] <runs...>":
      "compare runs with a baseline (exit code 0 pass, 1 regression, 2 invalid runs, 5 more runs needed)",
    "baseline <command>": "save and manage baselines for compare",
  },
  "Manage deployed networks:": {
    "preview [options] <experiment...>": "show what up would create or change",
    "up [options] <experiment...>": "deploy an experiment's network without running its workload",
    "status [options] <experiment>": "show the readiness and connections of a network's members",
    "pods [options] [pod]": "list the deployed pods and their problems, or print the logs of one",
    "exec [options] <member> [command...]": "open a shell with a member's volume, or run a command in its pod",
    "open [options] <page> [experiment]": "open a web page, a dashboard or a run's report, or forward <member>:<port>",
    "save [options] <experiment> <file>": "save a network's volumes and keys to a file, which network.from starts from",
    "destroy [options] <experiment>": "destroy a network and its data; collected results are kept",
    "gc [options]": "list and delete expired and orphaned networks",
    ...systemCommands,
  },
  "Manage clusters and images:": {
    "local <command>": "manage the embedded Kubernetes cluster",
    "kind <command>": "manage the kind cluster that --target kind creates",
    "eks <command>": "create, change and delete a cluster on Amazon EKS",
    "images <command>": "list, build, push and verify images (tagged by content hash)",
  },
  "Integrate with other tools:": {
    "render [options] <experiment...>": "write an experiment's Kubernetes manifests; needs no cluster",
    "init [options] <experiment...>": "create an experiment's stack and root secret for the pulumi CLI",
    "env [options]": 'print environment variables for the pulumi CLI: eval "$(npx orrery env)"',
    "ci <command>": "run experiments in a CI job, and preview what a pull request changes",
    "conformance [options] <system> [url]":
      "test an experiment's requests and connector, or a server against a system's API",
    "schema [options]": "print the JSON Schema of experiments, including systems from orrery.config.ts",
    "crd [options]": "print CRDs for Keramik's Network and Simulation (validation only, no controller)",
  },
};

export const cliCommandNames = Object.values(commandGroups)
  .flatMap(Object.keys)
  .map((usage) => usage.split(" ", 1).join());

/** Loads a command from the file of the same name in `commands/`. */
export async function loadCommand(name: string): Promise<Command> {
  const { command }: { readonly command: Command } = await import(`./commands/${name}.ts`);
  return command.name(name);
}
