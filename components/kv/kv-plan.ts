import { z } from "zod";
import type { Resizable } from "../../schema/actions/membership-api.ts";
import type { Experiment } from "../../schema/experiment.ts";
import { kvMemberLimits } from "../../schema/systems/kv.ts";
import { memberPublicKey } from "../kubernetes/identity.ts";
import { dataVolume } from "../kubernetes/pod.ts";
import type { StoredData } from "../kubernetes/stored-data.ts";

type KvSection = Extract<Experiment["network"], { system: "kv" }>;

/** The name of the members' role group, used in endpoints and in key derivation. */
export const groupName = "replica";
/** The name of the members' StatefulSet and headless Service. Member n is the pod `kv-<n>`. */
export const setName = "kv";
/** The ConfigMap in which the conductor records the current membership. */
export const membershipRecordName = `${setName}-config`;
export const httpPort = 8080;
export const peerPort = 7000;

/** Returns what the conductor needs to scale the network, including the endpoints of all potential members. */
export function kvScalingInfo(namespace: string): Resizable {
  const { least, most: maxMemberCount } = kvMemberLimits;
  const endpoints = Array.from({ length: maxMemberCount }, (_, ordinal) => {
    const pod = `${setName}-${ordinal}`;
    const host = `${pod}.${setName}.${namespace}.svc.cluster.local`; // This DNS name survives rescheduling.
    return { group: groupName, ordinal, pod, url: `http://${host}:${httpPort}` };
  });
  return { system: "kv", set: setName, record: membershipRecordName, least, most: maxMemberCount, endpoints };
}

const peersSchema = z.object({
  peers: z.array(z.object({ ordinal: z.int() })),
  members: z.array(z.int()).optional(),
});

/**
 * Returns the peer list that each member reads: the address and public key of every potential member, and the initial
 * membership. Older images ignore `candidates`, and the oldest treat all `peers` as members, so `peers` lists only as
 * many as the experiment needs.
 *
 * @param replicas The initial number of members
 * @param maxMemberCount The maximum number of members at any time in the experiment
 * @param deployed The peer list of the existing deployment, if any
 */
export function peersDocument(
  { endpoints }: Resizable,
  groupKeyHex: string,
  replicas: number,
  maxMemberCount: number,
  deployed?: string,
): string {
  const before = deployed === undefined ? undefined : peersSchema.parse(JSON.parse(deployed));
  const all = endpoints.map(({ ordinal, url }) => ({
    ordinal,
    host: new URL(url).hostname,
    port: peerPort,
    publicKey: memberPublicKey(groupKeyHex, groupName, ordinal),
  }));
  const count = Math.max(maxMemberCount, before?.peers.length ?? 0);
  const peers = all.slice(0, count);
  const candidates = all.slice(count);
  const first = before?.peers ?? peers.slice(0, replicas);
  const members = before?.members ?? first.map(({ ordinal }) => ordinal);
  const document = { configurationId: 1, peers, members, ...(candidates.length === 0 ? {} : { candidates }) };
  return `${JSON.stringify(document, null, 2)}\n`;
}

/**
 * Returns the volumes of the store. The data does not depend on the number of members, because they transfer it when
 * the membership changes.
 */
export const kvData = ({ storage }: KvSection): StoredData => ({
  madeWith: {},
  volumes: [{ field: "network.storage", bytes: storage, set: setName, claim: dataVolume }],
});
