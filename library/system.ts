/** The package `orrery/system`: what describes a system of one's own. All exports are a promise. */
export type { OrreryConfig, SystemPackage } from "../components/system-package.ts";
export type { ExperimentWith } from "../schema/experiment.ts";
export { networkLinks } from "../schema/links/profiles.ts";
export { defineSystem, nodeSelectorTerms } from "../schema/systems/system.ts";
