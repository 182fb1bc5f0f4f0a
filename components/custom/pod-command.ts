import { messageOf } from "../../schema/errors.ts";
import { compileTemplate, type Variables } from "../../schema/expressions/templates.ts";
import { startTimeVariable } from "../../schema/network/setup.ts";
import { type PodSection, podLanguage, podVariables } from "../../schema/systems/custom-pods.ts";
import { ConfigError } from "../kubernetes/config-error.ts";

/** The Linux limit on the size of a single argument or environment variable. */
const maxArgumentBytes = 128 * 1024;

/** The properties of a pod that placeholders in an experiment can refer to. */
export interface PlannedPod {
  readonly name: string;
  readonly host: string;
  readonly ordinal: string;
  /** A reference to the variable with the pod's stable address, if the network has them. */
  readonly address?: string;
}

const addressPrefix = `${podVariables.address}_`;

/** Returns the name of the variable with a pod's stable address, such as `ORRERY_ADDRESS_MEMBER_0`. */
export const addressVariableOf = (pod: string): string => `${addressPrefix}${pod.toUpperCase().replaceAll("-", "_")}`;

/** The advice for a placeholder that names a property that pods do not have. */
export const podPropertiesAdvice =
  "Refer to a pod as members[0] or groups.<name>[0]. Each pod has the strings name, host and ordinal, and address if network.stableAddresses is true.";

/** The command, arguments and variables of a group's pod template. */
export interface PodCommand extends Pick<PodSection, "command" | "args"> {
  readonly env: Readonly<Record<string, Exclude<PodSection["env"][string], null>>>;
}

/** An expanded value: one string for all pods, or an array with one string per pod. */
type ExpandedValue = string | readonly string[];

/** An escaped `$`, or a reference to a variable, which the kubelet expands. */
const kubeletSyntax = /(\$\$|\$\([^)]*\))/;

/**
 * Expands the placeholders in a group's command, arguments and variables. All pods of a StatefulSet share one template,
 * and the kubelet can only substitute variables. If an expression uses the pod's name, host or ordinal, a generated
 * shell script therefore selects the values for each pod and starts the command.
 *
 * @param owner The path of the section, for error messages
 * @param lists The pods of all groups
 * @throws ConfigError if an expression cannot be evaluated, or if the result cannot be passed to the program
 */
export function expandPodCommand(
  section: Pick<PodSection, "command" | "args" | "env">,
  owner: string,
  pods: readonly PlannedPod[],
  lists: Variables,
): PodCommand {
  const env: Record<string, PodCommand["env"][string]> = {};
  const perPodEnv = new Map<string, readonly string[]>();
  const perPodValues: { readonly path: string; readonly text: string; readonly length: number }[] = [];
  const fill = (text: string, field: string): ExpandedValue => {
    const path = `${owner}.${field}`;
    const filled = evaluate(text, path, pods, lists);
    if (typeof filled !== "string") {
      perPodValues.push({ path, text, length: filled.join("").length });
      return filled;
    }
    return referencesOf(filled).some((name) => perPodEnv.has(name)) ? pods.map(() => filled) : filled;
  };
  for (const [name, value] of Object.entries(section.env)) {
    const filled = typeof value === "string" ? fill(value, `env.${name}`) : value;
    if (Array.isArray(filled)) perPodEnv.set(name, filled);
    else if (filled !== null) env[name] = filled as PodCommand["env"][string];
  }
  const command = section.command?.map((text, index) => fill(text, `command[${index}]`));
  const args = section.args?.map((text, index) => fill(text, `args[${index}]`));
  const [longest] = perPodValues.sort((one, other) => other.length - one.length);
  if (longest === undefined) return { command: command?.map(String), args: args?.map(String), env };

  const { path, text } = longest;
  if (command === undefined) {
    const rule =
      "its value differs between pods, so a shell must start the program, and the image's entrypoint is not known.";
    throw new ConfigError("network", path, text, rule, `Set ${owner}.command to the image's entrypoint.`);
  }
  const variables = new Set([
    ...Object.values(podVariables),
    startTimeVariable,
    ...Object.keys(env),
    ...perPodEnv.keys(),
  ]);
  const script = startScript(pods, perPodEnv, [...command, ...(args ?? [])], variables);
  if (Buffer.byteLength(script) >= maxArgumentBytes) {
    const rule = `its values for all ${pods.length} pods take 128 KiB or more, which is the limit for texts that differ between pods.`;
    throw new ConfigError(
      "network",
      path,
      text,
      rule,
      "Pass the same list to all pods, and let each program skip itself.",
    );
  }
  return { command: ["sh", "-c", script.replaceAll("$", () => "$$")], args: undefined, env };
}

/** Evaluates a template once, or once per pod if it uses the pod's name, host, ordinal or address. */
function evaluate(text: string, path: string, pods: readonly PlannedPod[], lists: Variables): ExpandedValue {
  const template = compileTemplate(text, podLanguage);
  let isPerPod = false;
  const addressOf = ({ address }: Partial<PlannedPod>): string => {
    if (address === undefined) throw new Error("the pods have no stable addresses");
    isPerPod = true;
    return address;
  };
  const textOf = (pod: Partial<PlannedPod> = {}): string => {
    const variables = { ...lists };
    for (const name of ["name", "host", "ordinal"] as const) {
      const get = () => {
        isPerPod = true;
        return pod[name] ?? "0";
      };
      Object.defineProperty(variables, name, { get, enumerable: true });
    }
    try {
      const parts = template(variables).split(kubeletSyntax);
      const own = parts.map((part) => (part === `$(${podVariables.address})` ? addressOf(pod) : part));
      return checkArgumentSize(own.join(""), text, path);
    } catch (error) {
      if (error instanceof ConfigError) throw error;
      const rule = `it cannot be evaluated${isPerPod ? ` for ${pod.name}` : ""}: ${messageOf(error).split("\n")[0]}.`;
      throw new ConfigError("network", path, text, rule, podPropertiesAdvice);
    }
  };
  const first = textOf(pods[0]);
  return isPerPod ? pods.map((pod) => textOf(pod)) : first;
}

function checkArgumentSize(filled: string, text: string, path: string): string {
  const bytes = Buffer.byteLength(filled);
  if (bytes < maxArgumentBytes) return filled;
  const rule = `it expands to ${bytes} bytes, and Linux starts no program with an argument or variable of 128 KiB or more.`;
  throw new ConfigError("network", path, text, rule, "List fewer members, or have the program build the list.");
}

const referencesOf = (text: string): string[] =>
  text.split(kubeletSyntax).flatMap((part) => /^\$\((.*)\)$/.exec(part)?.[1] ?? []);

/** Returns a shell script that sets the variables and arguments for the current pod and then `exec`s the command. */
function startScript(
  pods: readonly PlannedPod[],
  env: ReadonlyMap<string, readonly string[]>,
  words: readonly ExpandedValue[],
  variables: ReadonlySet<string>,
): string {
  const quote = (text = "") => shellWord(text, variables);
  const branches = pods.map(({ ordinal }, place) => {
    const exports = [...env].map(([name, texts]) => `export ${name}=${quote(texts[place])}; `);
    const own = words.flatMap((word, index) =>
      typeof word === "string" ? [] : `orrery_${index}=${quote(word[place])}; `,
    );
    return `${ordinal}) ${[...exports, ...own].join("")};;`;
  });
  const command = words.map((word, index) => (typeof word === "string" ? quote(word) : `"$orrery_${index}"`));
  const unplanned = '*) echo "the experiment does not have this pod" >&2; exit 1;;';
  return [`case $${podVariables.ordinal} in`, ...branches, unplanned, "esac", `exec ${command.join(" ")}`].join("\n");
}

/** Quotes a string for the shell so that `$$` and references to `variables` and addresses expand as they would in the kubelet. */
function shellWord(text: string, variables: ReadonlySet<string>): string {
  const parts = text.split(kubeletSyntax).flatMap((part) => {
    const [name = ""] = referencesOf(part);
    if (variables.has(name) || name.startsWith(addressPrefix)) return `"$${name}"`;
    return part === "" ? [] : `'${part === "$$" ? "$" : part.replaceAll("'", "'\\''")}'`;
  });
  return parts.join("") || "''";
}
