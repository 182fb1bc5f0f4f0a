import type { z } from "zod";
import { ceramic } from "./ceramic.ts";
import { custom } from "./custom.ts";
import { dht } from "./dht.ts";
import { kv } from "./kv.ts";
import { mesh } from "./mesh.ts";
import { quorum } from "./quorum.ts";
import type { SystemDefinition } from "./system.ts";

/**
 * Every system an experiment can describe. Adding one is a line here and a line in components/systems.ts; those of packages
 * are added by `addSystem`.
 */
export const systems = { ceramic, custom, dht, kv, mesh, quorum } as const;

export type SystemName = keyof typeof systems;
export const systemNames = (): SystemName[] => Object.keys(systems) as SystemName[];
/** The systems that come with Orrery. */
export const builtInSystems: readonly SystemName[] = systemNames();

/** The system of a first experiment: the quickest to deploy. */
export const firstSystem: SystemName = "kv";

type AnyNetwork = z.output<(typeof systems)[SystemName]["network"]>;

/** A definition without knowledge of which system it is of. */
export type AnySystem = SystemDefinition<SystemName, z.ZodType<AnyNetwork>, z.ZodType>;

/** The definition that fits a network section, to be asked about it. */
export function systemOf(network: AnyNetwork): AnySystem {
  return withDescribed(systems[network.system] as AnySystem, network);
}

/** A definition with what a `network` section adds to it; the section may not have been checked yet. */
export function withDescribed<Definition extends Pick<AnySystem, "described">>(
  definition: Definition,
  network: unknown,
): Definition {
  const { described } = definition;
  return described === undefined || typeof network !== "object" || network === null
    ? definition
    : { ...definition, ...described({ ...network }) };
}
