import { messageOf } from "../../schema/errors.ts";
import { compileTemplate, type Variables } from "../../schema/expressions/templates.ts";
import { afterStartName, setupName, stepContainerName } from "../../schema/network/setup.ts";
import { memberGroup } from "../../schema/systems/custom-containers.ts";
import { podVariables } from "../../schema/systems/custom-pods.ts";
import { type SetupCommand, setupLanguage } from "../../schema/systems/custom-setup.ts";
import { fundedAccountsOf, startsInSecondsOf } from "../../schema/systems/custom-start.ts";
import { validatorsIn } from "../../schema/systems/custom-twins.ts";
import { ConfigError } from "../kubernetes/config-error.ts";
import { type CustomNetworkSection, type GroupPlan, planGroups, podListsOf } from "./custom-plan.ts";
import { podPropertiesAdvice } from "./pod-command.ts";
import { setupInputs } from "./setup-inputs.ts";

/** A command that runs once for the entire network, with its placeholders expanded. */
export interface CommandPlan extends SetupCommand {
  /** The name of the container. */
  readonly name: string;
  /** The path of the command's section in the experiment. */
  readonly place: string;
}

export type SetupPlan = NonNullable<ReturnType<typeof planSetup>>;
export type AfterStartPlan = NonNullable<ReturnType<typeof planAfterStart>>;

/** Plans the setup commands, if the network has any. `inputs` is the JSON text that is recorded with the result. */
export function planSetup(network: CustomNetworkSection, namespace: string) {
  const { setup, replicas, weights, twins } = network;
  if (setup === undefined) return undefined;
  const { command = [], image } = setup;
  const written = setup.steps?.map((step, index) => ({
    ...step,
    image: step.image ?? image,
    name: stepContainerName(index),
    place: `network.setup.steps[${index}]`,
  })) ?? [{ command, image, name: setupName, place: "network.setup" }];
  const { commands, env, members, named } = planCommands(network, namespace, written);
  const groupSizes = Object.keys(setup.groups ?? {})
    .toSorted()
    .map((group) => [group, network.groups[group]?.replicas ?? 0] as const);
  const startsInSeconds = startsInSecondsOf(network);
  const inputs = JSON.stringify({
    ...sortedByKey({ ...named, "network.replicas": String(replicas) }),
    ...(weights && { "network.weights": weights.join(", ") }),
    ...(twins && { "network.twins": JSON.stringify(twins) }),
    ...Object.fromEntries(groupSizes.map(([group, pods]) => [`network.groups.${group}.replicas`, String(pods)])),
    ...(network.stableAddresses && { "network.stableAddresses": "true" }),
    ...fundedAccountsInput(network),
    ...(startsInSeconds !== undefined && { "network.setup.startsIn": `${startsInSeconds}s` }),
  });
  return {
    commands,
    env,
    inputs,
    members,
    twins,
    startsInSeconds,
    /** The number of pods in each group, other than the members, that has private folders. */
    groupSizes: setup.groups && Object.fromEntries(groupSizes),
    /** The members and the groups that have private folders, each with the destination of the copy. */
    privateFolders: new Map(Object.entries({ ...setup.groups, [memberGroup]: { copyTo: setup.copyTo } })),
  };
}

/** Plans the `afterStart` command, if the network has one. `inputs` is the JSON text that is recorded after it succeeds. */
export function planAfterStart(network: CustomNetworkSection, namespace: string) {
  if (network.afterStart === undefined) return undefined;
  const written = { ...network.afterStart, name: afterStartName, place: "network.afterStart" };
  const { commands, env, members, named } = planCommands(network, namespace, [written]);
  const [command] = commands as [CommandPlan];
  const inputs = JSON.stringify({ ...sortedByKey(named), ...fundedAccountsInput(network) });
  return { command, env, inputs, members, timeoutSeconds: Math.ceil(written.timeout / 1_000) };
}

/** Returns the number of accounts as an input, if the user's commands must fund them. */
function fundedAccountsInput(network: CustomNetworkSection) {
  const accounts = fundedAccountsOf(network);
  return accounts !== undefined && { "network.chain.accounts": String(accounts) };
}

/** Expands commands, and returns them with their variables and the hashes of the fields that they name. */
function planCommands(network: CustomNetworkSection, namespace: string, written: readonly CommandPlan[]) {
  const groups = planGroups(network, namespace, String); // The results do not depend on the images.
  const [members] = groups as [GroupPlan];
  const lists = podListsOf(groups, network);
  const commands = written.map((one) => ({
    ...one,
    command: one.command.map((text, index) => expand(text, `${one.place}.command[${index}]`, lists)),
  }));
  const env = commonVariables(members.env);
  const named = commands.flatMap(({ place, command }) =>
    Object.entries(setupInputs({ field: `${place}.command`, command, files: members.files, env })),
  );
  return { commands, members, env: { ...networkVariables(network, lists), ...env }, named: Object.fromEntries(named) };
}

function expand(text: string, path: string, lists: Variables): string {
  try {
    return compileTemplate(text, setupLanguage)(lists);
  } catch (error) {
    const rule = `it cannot be evaluated: ${messageOf(error).split("\n")[0]}.`;
    throw new ConfigError("network", path, text, rule, podPropertiesAdvice);
  }
}

/** Returns the variables that describe the network. Each is a list, separated by spaces. */
function networkVariables(network: CustomNetworkSection, { members, twins, groups }: ReturnType<typeof podListsOf>) {
  const hostsOf = (pods: GroupPlan["pods"] = []) => pods.map(({ host }) => host).join(" ");
  const groupHosts = Object.keys(network.setup?.groups ?? {}).map(
    (group) => [`ORRERY_GROUP_${group.toUpperCase().replaceAll("-", "_")}`, hostsOf(groups[group])] as const,
  );
  return {
    ORRERY_MEMBERS: hostsOf(members),
    ORRERY_TWINS: hostsOf(twins),
    ORRERY_WEIGHTS: validatorsIn(network).weights.join(" "),
    ...Object.fromEntries(groupHosts),
  };
}

/** Returns the variables that have the same value in every member. */
const commonVariables = <Value>(env: Readonly<Record<string, Value>>): Record<string, Value> =>
  Object.fromEntries(
    Object.entries(env).filter(
      ([, value]) => !Object.values(podVariables).some((name) => `${value}`.includes(`$(${name})`)),
    ),
  );

const sortedByKey = (record: Readonly<Record<string, string>>): Record<string, string> =>
  Object.fromEntries(Object.entries(record).toSorted(([a], [b]) => (a < b ? -1 : 1)));
