import type { Rendered } from "../../schema/charts/sections.ts";
import { placeOfGroup } from "../../schema/systems/custom-containers.ts";
import { dataVolume } from "../kubernetes/pod.ts";
import type { SizedVolume, StoredData } from "../kubernetes/stored-data.ts";
import { type CustomNetworkSection, groupSectionsOf, statefulSetNameOf } from "./custom-plan.ts";
import { planAfterStart, planSetup } from "./setup-plan.ts";

/**
 * Returns the volumes of all groups. `madeWith` is empty because Orrery cannot know which settings a custom network's
 * data depends on.
 */
export const customData = (network: CustomNetworkSection, namespace: string): StoredData =>
  network.rendered === undefined ? describedData(network, namespace) : releaseData(network.rendered);

/** A StatefulSet with another name would start on empty volumes. */
const releaseData = ({ sets }: Rendered): StoredData => ({
  madeWith: { "network.deploy": sets.flatMap(({ name, claims }) => (claims.length > 0 ? name : [])).join(" ") },
  volumes: sets.flatMap(({ name: set, claims }) =>
    claims.map(
      ({ name, bytes }): SizedVolume => ({ field: `network.deploy.${set}.${name}.storage`, bytes, set, claim: name }),
    ),
  ),
});

const describedData = (network: CustomNetworkSection, namespace: string): StoredData => ({
  madeWith: {},
  // Neither command runs for a saved network.
  ...(network.from === undefined && {
    setup: planSetup(network, namespace)?.inputs,
    afterStart: planAfterStart(network, namespace)?.inputs,
  }),
  volumes: groupSectionsOf(network).flatMap(([group, { volume }]): SizedVolume[] => {
    const section = placeOfGroup(group);
    return volume === undefined
      ? []
      : [
          {
            field: `${section}.volume.storage`,
            bytes: volume.storage,
            set: statefulSetNameOf(group),
            claim: dataVolume,
          },
        ];
  }),
});
