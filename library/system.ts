/** The package `orrery/system`: the interface for defining a custom system. All exports are stable. */
export type { OrreryConfig, SystemPackage } from "../components/system-package.ts";
export type { ExperimentWith } from "../schema/experiment.ts";
export { networkLinks } from "../schema/links/profiles.ts";
export { defineSystem, nodeSelectorTerms } from "../schema/systems/system.ts";
