import type { z } from "zod";
import { storePreset } from "../presets/registry.ts";
import { ceramic } from "./ceramic.ts";
import { createNetworkSchema, custom } from "./custom.ts";
import { dht } from "./dht.ts";
import { kv } from "./kv.ts";
import { mesh } from "./mesh.ts";
import { quorum } from "./quorum.ts";
import type { SystemDefinition } from "./system.ts";

/**
 * All systems that an experiment can use. To add a built-in system, add a line here and in components/systems.ts.
 * `addSystem` registers the systems of external packages.
 */
export const systems = { ceramic, custom, dht, kv, mesh, quorum } as const;

/** Registers chain presets, and adds their names and fields to the schema of custom networks. */
export function addPresets(presets: readonly Parameters<typeof storePreset>[0][]): void {
  for (const preset of presets) storePreset(preset);
  Object.assign(systems, { custom: { ...custom, network: createNetworkSchema() } });
}

export type SystemName = keyof typeof systems;
export const systemNames = (): SystemName[] => Object.keys(systems) as SystemName[];
/** The systems that ship with Orrery. */
export const builtInSystems: readonly SystemName[] = systemNames();

/** The system for a user's first experiment, because it deploys fastest. */
export const starterSystem: SystemName = "kv";

type AnyNetwork = z.output<(typeof systems)[SystemName]["network"]>;

/** The definition of any system. */
export type AnySystem = SystemDefinition<SystemName, z.ZodType<AnyNetwork>, z.ZodType>;

/** Returns the system definition for a `network` section. */
export function systemOf(network: AnyNetwork): AnySystem {
  const system = withSectionOverrides(systems[network.system] as AnySystem, network);
  const startsFromSaved = system.savedLayout !== undefined && "from" in network && network.from !== undefined;
  return startsFromSaved ? { ...system, startsFromSaved } : system;
}

/**
 * Returns a definition merged with the parts that its `network` section determines. The section may not be validated
 * yet.
 */
export function withSectionOverrides<Definition extends Pick<AnySystem, "described">>(
  definition: Definition,
  network: unknown,
): Definition {
  const { described } = definition;
  return described === undefined || typeof network !== "object" || network === null
    ? definition
    : { ...definition, ...described({ ...network }) };
}
