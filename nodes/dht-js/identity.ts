import { generateKeyPairFromSeed } from "@libp2p/crypto/keys";
import type { Ed25519PrivateKey, PeerId } from "@libp2p/interface";
import { peerIdFromPrivateKey } from "@libp2p/peer-id";
import { deriveKey } from "../../schema/derived-keys.ts";

/**
 * Derives a member's private key. All members share the group key, so each can compute the peer ID of every other
 * member.
 */
export const memberKey = (groupKey: string, podName: string): Promise<Ed25519PrivateKey> =>
  generateKeyPairFromSeed("Ed25519", deriveKey(groupKey, `dht/${podName}/ed25519`));

export const memberId = async (groupKey: string, podName: string): Promise<PeerId> =>
  peerIdFromPrivateKey(await memberKey(groupKey, podName));
