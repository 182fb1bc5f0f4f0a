import type { GenesisSettings } from "./manifest.ts";

/** The volumes of the members or of a group. */
export interface VolumeSet {
  /** The path of the pods' section in the experiment. */
  readonly section: string;
  readonly pods: number;
  readonly sizeField: string;
  readonly bytes: number;
  /** The paths at which containers mount the entire volume. */
  readonly mountPaths: readonly string[];
  /** The value of `volume.from`. */
  readonly source?: string | undefined;
}

/** The parts of a network that must be saved, and that a saved network must fit. */
export interface NetworkLayout {
  /** The value of `network.from`. */
  readonly from: string | undefined;
  readonly volumes: readonly VolumeSet[];
  readonly genesis: GenesisSettings;
  /** The names of the objects that the data on the volumes depends on. */
  readonly secrets: readonly string[];
  readonly configMaps: readonly string[];
  readonly countsSlots: boolean;
}
