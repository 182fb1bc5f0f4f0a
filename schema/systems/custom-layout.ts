import { setupSecrets, startTimeSecret } from "../network/setup.ts";
import type { NetworkLayout, VolumeSet } from "../saved/network-layout.ts";
import { containersOf, type GroupSection, memberGroup, placeOfGroup } from "./custom-containers.ts";
import { presetOf } from "./custom-preset.ts";
import { fundedAccountsOf, type StartSection, startsInSecondsOf } from "./custom-start.ts";
import { validatorsIn } from "./custom-twins.ts";

interface Section extends GroupSection, StartSection {
  readonly from?: string | undefined;
  readonly groups: Readonly<Record<string, GroupSection & { readonly replicas: number }>>;
}

/** @param members The number of members, including twins */
export function customLayout(network: Section, members: number): NetworkLayout {
  const { from, setup, chain } = network;
  const groups = Object.entries({ [memberGroup]: { ...network, replicas: members }, ...network.groups });
  const volumes = groups.flatMap(([group, pod]): VolumeSet[] => {
    if (pod.volume === undefined) return [];
    const section = placeOfGroup(group);
    const mountPaths = containersOf(pod, group).flatMap(({ volume }) => (volume && !volume.folder ? volume.path : []));
    // A saved network already has the data that its volumes were first filled with.
    const source = from === undefined ? pod.volume.from : undefined;
    return [
      {
        section,
        pods: pod.replicas,
        sizeField: `${section}.volume.storage`,
        bytes: pod.volume.storage,
        mountPaths,
        source,
      },
    ];
  });
  const { weights, twins } = validatorsIn(network);
  const hasSetup = setup !== undefined;
  const hasStartTime = startsInSecondsOf(network) !== undefined;
  const decidesWeights = hasSetup && chain !== undefined && !presetOf(chain)?.preset.readsValidatorSet;
  return {
    from,
    volumes,
    genesis: {
      hasSetup,
      weights: decidesWeights ? [...weights] : undefined,
      twins: [...twins],
      accounts: fundedAccountsOf(network),
    },
    secrets: [...(hasSetup ? setupSecrets : []), ...(hasStartTime ? [startTimeSecret] : [])],
    configMaps: [],
    countsSlots: chain !== undefined && (chain.clockSlots ?? hasStartTime),
  };
}
