import * as pulumi from "@pulumi/pulumi";
import { isRootSecret } from "../components/kubernetes/identity.ts";
import { Simulation } from "../components/simulation.ts";
import { bundleProjectCode } from "../components/systems.ts";
import { EnvironmentError } from "../schema/errors.ts";
import type { LoadedExperiment } from "../schema/load.ts";
import type { TargetSettings } from "../targets/module.ts";
import type { TargetName } from "../targets/registry.ts";
import { targetProgram } from "../targets/registry.ts";
import { prepareInitialData } from "./initial-data.ts";
import type { TransferOptions } from "./restore/transfer-progress.ts";
import { kubeConfigOf, planUpdate } from "./stored-data.ts";

/** Outputs of a stack. */
type Outputs = Pick<Simulation, "namespace" | "endpoints" | "members" | "readyReplicas" | "conductor">;

interface ProgramOptions {
  /** Deploys only the network, even if a run is configured. */
  readonly omitsRun?: boolean;
  /** Does not retain, expand or fill volumes, which are the only changes that the program makes without the engine. */
  readonly leavesVolumes?: boolean;
  /** Reports and interrupts the filling of volumes. By default, Pulumi prints the progress. */
  readonly transfer?: TransferOptions | undefined;
}

/**
 * The Pulumi program. It deploys an experiment to the cluster that the stack's configuration selects. The Orrery CLI
 * calls it in-process with an experiment that is already loaded, and the `pulumi` CLI calls it through stacks/main.ts.
 *
 * @throws InputError or EnvironmentError if the experiment cannot be deployed. In that case nothing is changed.
 */
export async function deployExperiment(loaded: LoadedExperiment, options: ProgramOptions = {}): Promise<Outputs> {
  requireKnownKeys();
  const config = new pulumi.Config("orrery");
  const rootSecret = config.requireSecret("rootSecret").apply((secret) => {
    if (!isRootSecret(secret)) {
      throw new pulumi.RunError("orrery:rootSecret is not 32 bytes in hex; create the stack with `npx orrery init`");
    }
    return secret;
  });
  const [run, context, expires] = ["run", "context", "expires"].map((key) => config.get(key));
  const settings: TargetSettings = {
    ...(context === undefined ? {} : { context }),
    images: config.getObject<Record<string, string>>("images") ?? {},
    options: config.getObject<Record<string, string>>("options") ?? {},
  };
  const program = await targetProgram(config.get("target") ?? "local");
  const traits = program.traits(settings.options);
  const { plan, prepare } = await planUpdate(loaded, traits, settings);
  const projectCode = await bundleProjectCode(plan.experiment);
  const connect = () => kubeConfigOf(traits.name as TargetName, settings);
  const fillVolumes = options.leavesVolumes
    ? async () => undefined
    : await prepareInitialData(plan, connect, options.transfer);
  const target = await program.create(settings, plan.images);
  const keepsSizes = pulumi.runtime.isDryRun();
  if (!keepsSizes && !options.leavesVolumes) await prepare();
  const { namespace, endpoints, members, readyReplicas, conductor } = new Simulation("simulation", {
    experiment: plan.experiment,
    target,
    rootSecret,
    deployed: { ...plan.deployed, keepsSizes },
    fillVolumes,
    ...projectCode,
    ...(run === undefined || options.omitsRun ? {} : { run }),
    // An expiry time in the past is ignored. Otherwise `orrery gc` would immediately delete a network deployed with the
    // `pulumi` CLI.
    ...(expires === undefined || Date.parse(expires) < Date.now() ? {} : { expires }),
  });
  return { namespace, endpoints, members, readyReplicas, conductor };
}

/** @throws EnvironmentError for unknown `orrery:` configuration keys, which would have no effect */
function requireKnownKeys(): void {
  const known = [
    "experiment",
    "set",
    "target",
    "context",
    "images",
    "options",
    "rootSecret",
    "run",
    "expires",
    "activeRun",
    "createdBy",
    "slotOf",
  ];
  const keys = Object.keys(pulumi.runtime.allConfig()).filter((key) => key.startsWith("orrery:"));
  const unknown = keys.filter((key) => !known.includes(key.replace("orrery:", "")));
  if (unknown.length > 0) {
    const fix = `Supported keys are ${known.join(", ")}. Remove it: pulumi config rm ${unknown[0]}`;
    throw new EnvironmentError(`Unknown key ${unknown.join(", ")} in the configuration of ${pulumi.getStack()}.`, fix);
  }
}
