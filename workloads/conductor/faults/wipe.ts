import { dataRecordName } from "../../../schema/actions/upgrades.ts";
import { messageOf } from "../../../schema/errors.ts";
import type { RunSpec } from "../../../schema/run/spec.ts";
import { emptiedKeyPrefix } from "../../../schema/saved/sample.ts";
import type { Kubernetes } from "../kubernetes.ts";
import { retry } from "../upgrades/retry.ts";
import {
  addObservation,
  type BasicFaultContext,
  type FaultContext,
  type FaultHandler,
  type MutableEvidence,
} from "./context.ts";
import { killFault } from "./kill.ts";

/**
 * Restarts members with empty disks by deleting their PersistentVolumeClaims and then killing them. A claim is removed
 * once no pod uses it, and the StatefulSet creates a new one for the next pod. The fault is verified like a kill, and
 * by the UIDs of the new claims.
 */
export const wipeFault: FaultHandler = {
  act: async (context, evidence, pods, watch) => {
    await Promise.all(
      evidence.members.map((member) => {
        const claims = pods.find(({ uid }) => uid === member.uid)?.claims ?? [];
        return deleteClaims(context, evidence, member, claims);
      }),
    );
    await killFault.act(context, evidence, pods, watch);
  },
  follow: async (context, evidence, watch) => {
    await killFault.follow(context, evidence, watch);
    await findNewClaims(context, evidence);
  },
  hit: (member) => killFault.hit(member) && member.claims?.length !== 0 && hasNewClaims(member),
  unverifiedReason: "the pods were not seen replaced, with new volumes",
};

type Member = MutableEvidence["members"][number];
type Claim = NonNullable<Member["claims"]>[number];

const isNew = ({ uid, newUid }: Claim): boolean => newUid !== null && newUid !== uid;

export const hasNewClaims = ({ claims }: Member): boolean => claims?.every(isNew) === true;

export async function deleteClaims(
  context: BasicFaultContext & Pick<FaultContext, "save">,
  evidence: MutableEvidence,
  member: Member,
  names: readonly string[],
) {
  const { kubernetes, spec } = context;
  try {
    const uids = await kubernetes.claims(spec.pods.namespace, names);
    member.claims = [...uids].map(([name, uid]) => ({ name, uid, newUid: null }));
    await context.save(evidence); // Save the old UIDs first, because verification needs them after a conductor restart.
    if (spec.saved !== undefined)
      await kubernetes.changeConfigMap(spec.pods.namespace, dataRecordName, {
        [emptiedKeyPrefix + member.pod]: "true",
      });
    for (const { name } of member.claims) await kubernetes.deleteClaim(spec.pods.namespace, name);
    addObservation(evidence, context, `the volumes of ${member.pod} go with it: ${names.join(", ") || "it has none"}`);
  } catch (error) {
    addObservation(evidence, context, `the volumes of ${member.pod} could not be deleted: ${messageOf(error)}`);
  }
}

export async function findNewClaims(context: BasicFaultContext, evidence: MutableEvidence): Promise<void> {
  for (const member of evidence.members) {
    const { claims = [] } = member;
    if (claims.every(isNew)) continue;
    const names = claims.map(({ name }) => name);
    // After an error, the fault is reported as unverified.
    const uids = await context.kubernetes.claims(context.spec.pods.namespace, names).catch(() => new Map());
    member.claims = claims.map((claim) => ({ ...claim, newUid: uids.get(claim.name) ?? null }));
  }
}

/** Returns the pods of a restored network whose volumes this run or an earlier one has emptied. */
export async function readEmptiedPods(kubernetes: Kubernetes, { saved, pods }: RunSpec): Promise<string[] | undefined> {
  if (saved === undefined) return undefined;
  const read = () => kubernetes.configMapValues(pods.namespace, dataRecordName);
  const keys = Object.keys(await retry("the emptied volumes could not be read", AbortSignal.timeout(60_000), read));
  return keys.flatMap((key) => (key.startsWith(emptiedKeyPrefix) ? key.slice(emptiedKeyPrefix.length) : []));
}
