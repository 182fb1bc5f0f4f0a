import type { Command } from "commander";
import { systemCommands } from "./system-commands.ts";

/** The commands as `--help-all` lists them. Each group heading maps usage lines to descriptions. */
export const commandGroups: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  "Get started:": {
    "new [options] [system]": "copy an example, or write a Pulumi program or CI workflows",
    "doctor [options] [experiment...]": "check this machine and the cluster target",
    "conformance [options] <system> [url]": "test an experiment's requests and connector before a run",
  },
  "Run experiments:": {
    "run [options] <experiment...>": "deploy a network, send load, inject faults, and print a verdict",
    "check [options] <experiment>": "get a report card: one run for each standard fault",
    "study [options] <file>": "sweep parameters, find the highest load, or search for faults",
    "rerun [options] <run>": "repeat a run with the same seed and cluster, and list what differs",
    "bisect [options] <experiment>": "find the first image that regressed or fails",
    "watch [options] [experiment]": "watch a run in progress; Ctrl-C does not stop the run",
    "collect [options] <run>": "collect and judge a run whose command was killed",
  },
  "Analyze results:": {
    "results [options] [experiment]": "list runs and their verdicts",
    "report [options] <run>": "print a run's verdict, and write its reports again",
    "logs [options] <run>": "print a run's member logs, faults and exits in time order",
    "ui [options] [run]": "open the web UI: live runs, past runs and comparisons",
    "sql [options] <run...>": "query raw results with DuckDB SQL (read-only)",
    "compare [options] <runs...>": "test runs for a regression against a baseline",
    "baseline <command>": "save and manage baselines for compare",
  },
  "Manage deployed networks:": {
    "preview [options] <experiment...>": "show what up would create or change",
    "up [options] <experiment...>": "deploy an experiment's network without running its workload",
    "status [options] <experiment>": "show the readiness and connections of a network's members",
    "pods [options] [pod]": "list the pods and their problems, or print the logs of one",
    "exec [options] <member> [command...]": "open a shell with a member's volume, or run a command there",
    "open [options] <page> [experiment]": "open a web app, a dashboard or a report, or forward a port",
    "save [options] <experiment> <file>": "save a network's volumes and keys to a file for network.from",
    "destroy [options] <experiment>": "destroy a network and its data; collected results are kept",
    "gc [options]": "list and delete expired, orphaned and temporary networks",
    ...systemCommands,
  },
  "Manage clusters and images:": {
    "local <command>": "manage the embedded Kubernetes cluster",
    "kind <command>": "manage the kind cluster that --target kind creates",
    "eks <command>": "create, change and delete a cluster on Amazon EKS",
    "images <command>": "list, build, push and verify images (tagged by content hash)",
  },
  "Integrate with other tools:": {
    "env [options]": "print the environment variables for the pulumi CLI",
    "render [options] <experiment...>": "validate an experiment and print its manifests, without a cluster",
    "init [options] <experiment...>": "create an experiment's stack and root secret for the pulumi CLI",
    "ci <command>": "run experiments in a CI job, and preview pull requests",
    "schema [options]": "print the JSON Schema of experiments, including systems from orrery.config.ts",
    "crd [options]": "print CRDs for Keramik's Network and Simulation (validation only, no controller)",
  },
};

/** The commands that `--help` lists, each with the arguments of its examples. */
export const mainCommands: Readonly<Record<string, readonly string[]>> = {
  new: ["geth-clique", "my-chain.yaml --pulumi", "./charts/node --values ci.yaml"],
  doctor: ["my-chain.yaml"],
  conformance: ["my-chain.yaml http://localhost:26657"],
  run: ["my-chain.yaml --destroy", "my-chain.yaml --fresh --set network.replicas=7"],
  check: ["my-chain.yaml", "my-chain.yaml --only restart-one,wipe"],
  study: ["search.yaml --budget 10m"],
  results: ["my-chain"],
  report: ["my-chain --open"],
  logs: ["my-chain --around damage", "my-chain --member member-0"],
  ui: ["my-chain"],
  sql: ["my-chain --query halts", 'my-chain "SELECT member, max(final) FROM chain_heads GROUP BY ALL"'],
  compare: ["--baseline main my-chain"],
  up: ["my-chain.yaml"],
  pods: ["member-0"],
  exec: ["member-0 -- ls /data"],
  open: ["member-0:rpc", "prometheus"],
  destroy: ["my-chain.yaml"],
  local: ["down"],
  kind: ["down"],
  env: ["--tools"],
};

export const cliCommandNames = Object.values(commandGroups)
  .flatMap(Object.keys)
  .map((usage) => usage.split(" ", 1).join());

/** Loads a command from the file of the same name in `commands/`. */
export async function loadCommand(name: string): Promise<Command> {
  const { command }: { readonly command: Command } = await import(`./commands/${name}.ts`);
  return command.name(name);
}
