import { z } from "zod";
import type { Resizable } from "../../schema/actions/membership-api.ts";
import type { Experiment } from "../../schema/experiment.ts";
import { kvMembers } from "../../schema/systems/kv.ts";
import { memberPublicKey } from "../kubernetes/identity.ts";
import { dataVolume } from "../kubernetes/pod.ts";
import type { StoredData } from "../kubernetes/stored-data.ts";

type KvSection = Extract<Experiment["network"], { system: "kv" }>;

/** Name of the role group, of its StatefulSet, its Service and the DNS names of its members. */
export const groupName = "replica";
/** StatefulSet of the members, and their headless Service; member n is the pod `kv-<n>`. */
export const setName = "kv";
export const httpPort = 8080;
export const peerPort = 7000;

/** All that may ever be members of a network in a namespace, and what the conductor needs to change their number. */
export function resizableIn(namespace: string): Resizable {
  const { least, most } = kvMembers;
  const endpoints = Array.from({ length: most }, (_, ordinal) => {
    const pod = `${setName}-${ordinal}`;
    const host = `${pod}.${setName}.${namespace}.svc.cluster.local`; // follows the pod wherever it is started
    return { group: groupName, ordinal, pod, url: `http://${host}:${httpPort}` };
  });
  return { system: "kv", set: setName, record: `${setName}-config`, least, most, endpoints };
}

const peersSchema = z.object({
  peers: z.array(z.object({ ordinal: z.int() })),
  members: z.array(z.int()).optional(),
});

/**
 * The list each member reads: all that may ever be members, where they answer, which public key proves them, and who began
 * the group. Images of earlier versions do not know `candidates`, and the first take all `peers` for members. So these are
 * no more than an experiment needs.
 *
 * @param replicas Members at first
 * @param most Most members that the experiment has at a time
 * @param deployed The list of a group that is there already
 */
export function peersDocument(
  { endpoints }: Resizable,
  groupKeyHex: string,
  replicas: number,
  most: number,
  deployed?: string,
): string {
  const before = deployed === undefined ? undefined : peersSchema.parse(JSON.parse(deployed));
  const all = endpoints.map(({ ordinal, url }) => ({
    ordinal,
    host: new URL(url).hostname,
    port: peerPort,
    publicKey: memberPublicKey(groupKeyHex, groupName, ordinal),
  }));
  const count = Math.max(most, before?.peers.length ?? 0);
  const peers = all.slice(0, count);
  const candidates = all.slice(count);
  const first = before?.peers ?? peers.slice(0, replicas);
  const members = before?.members ?? first.map(({ ordinal }) => ordinal);
  const document = { configurationId: 1, peers, members, ...(candidates.length === 0 ? {} : { candidates }) };
  return `${JSON.stringify(document, null, 2)}\n`;
}

/** The data goes with any number of members: they hand it on when they change. */
export const kvData = ({ storage }: KvSection): StoredData => ({
  madeWith: {},
  volumes: [{ field: "network.storage", bytes: storage, set: setName, claim: dataVolume }],
});
