import { InputError } from "../errors.ts";
import { kindOf, type Resource } from "./resources.ts";

/**
 * Returns the name of the network that a Simulation refers to if the resources contain no Network. Keramik deploys each
 * network in the namespace `keramik-<network>`.
 *
 * @throws InputError if the Simulation has no such namespace
 */
export function missingNetwork(resources: readonly Resource[]): string | undefined {
  const simulation = resources.find((resource) => kindOf(resource) === "Simulation");
  if (simulation === undefined || resources.some((resource) => kindOf(resource) === "Network")) return undefined;
  const namespace = simulation.document.valueAt([...simulation.root, "metadata", "namespace"]);
  const [, network] = /^keramik-(.+)$/.exec(String(namespace)) ?? [];
  if (network !== undefined) return network;
  const rule = "it names no network, and no Network was given with it.";
  const fix = "Write keramik-<network>, or name the Network's file too: orrery run small.yaml basic.yaml.";
  const at = simulation.document.locate([...simulation.root, "metadata", "namespace"]) ?? simulation.document.file;
  throw new InputError([{ at, path: "metadata.namespace", rule, fix }]);
}
