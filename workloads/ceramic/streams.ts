import { createHash } from "node:crypto";
import * as dagCbor from "@ipld/dag-cbor";
import { base36 } from "multiformats/bases/base36";
import { CID } from "multiformats/cid";
import * as digest from "multiformats/hashes/digest";
import type { Jws, Signer } from "./did.ts";

/*
 * Builds Ceramic streams in the same way as @ceramicnetwork/{streamid,common,stream-model,stream-model-instance} of
 * js-ceramic 6. Those packages are not used because they are large (173 packages and 91 MB with dependencies) and the
 * driver needs little of them. The driver must also know a commit's ID before sending it, because the feed may report
 * the commit before the response arrives.
 */

/** The stream type codes, as encoded in a stream ID. */
export const streamTypes = { model: 2, document: 3 } as const;

/** The multicodec codes for a stream ID, a signed block (dag-jose) and SHA-256. */
const streamIdCodec = Uint8Array.of(0xce, 0x01);
const dagJoseCode = 0x85;
const sha256Code = 0x12;

/** The ID of the meta model that all models refer to: type 4, with the literal text `model-v1` in place of a hash. */
const metaModel = base36.decode("kh4q0ozorrgaq2mezktnrmdwleo1d");

/** A signed commit with its CID. */
export interface Commit {
  readonly cid: CID;
  /** The commit in the format that the HTTP API accepts. */
  readonly container: { readonly jws: Jws & { readonly link: string }; readonly linkedBlock: string };
  /** The commit's blocks: the signature envelope, then the signed payload. */
  readonly blocks: readonly { readonly cid: CID; readonly bytes: Uint8Array }[];
}

/** Builds the genesis commit of a model. The same definition and signer always yield the same model. */
export function modelGenesis(signer: Signer, definition: object): Commit {
  return signedCommit(signer, {
    data: definition,
    header: { controllers: [signer.did], model: metaModel, sep: "model" },
  });
}

/**
 * Builds the genesis commit of a document.
 *
 * @param unique 12 bytes that distinguish the document from others with the same content.
 */
export function documentGenesis(signer: Signer, model: string, content: object, unique: Uint8Array): Commit {
  return signedCommit(signer, {
    data: content,
    header: { controllers: [signer.did], model: base36.decode(model), sep: "model", unique },
  });
}

/** Builds a commit that applies a JSON patch (RFC 6902) to a document's state after the commit `prev`. */
export function documentChange(signer: Signer, genesis: CID, prev: CID, patch: readonly object[]): Commit {
  return signedCommit(signer, { data: patch, prev, id: genesis });
}

/** Returns the ID of a stream, in base36 (`k...`). */
export function streamId(type: number, genesis: CID): string {
  return base36.encode(Buffer.concat([streamIdCodec, Uint8Array.of(type), genesis.bytes]));
}

/** Returns the ID of a stream's state after a commit, in base36 (`k...`). */
export function commitId(type: number, genesis: CID, commit: CID): string {
  const last = commit.equals(genesis) ? Uint8Array.of(0) : commit.bytes;
  return base36.encode(Buffer.concat([streamIdCodec, Uint8Array.of(type), genesis.bytes, last]));
}

/** Returns the stream ID and the genesis CID of the document that a commit ID belongs to. */
export function documentOf(commit: string): { readonly id: string; readonly genesis: CID } {
  const [genesis] = CID.decodeFirst(base36.decode(commit).subarray(streamIdCodec.length + 1));
  return { id: streamId(streamTypes.document, genesis), genesis };
}

/** Returns the CID of a dag-cbor block. */
export const cborCid = (bytes: Uint8Array): CID => computeCid(dagCbor.code, bytes);

function signedCommit(signer: Signer, payload: object): Commit {
  const linked = dagCbor.encode(payload);
  const link = cborCid(linked);
  const jws = signer.jws(link.bytes);
  const envelope = dagCbor.encode({
    payload: Buffer.from(jws.payload, "base64url"),
    signatures: jws.signatures.map(({ protected: head, signature }) => ({
      protected: Buffer.from(head, "base64url"),
      signature: Buffer.from(signature, "base64url"),
    })),
  });
  const cid = computeCid(dagJoseCode, envelope);
  return {
    cid,
    container: {
      jws: { ...jws, link: link.toString() },
      linkedBlock: Buffer.from(linked).toString("base64").replace(/=+$/, ""),
    },
    blocks: [
      { cid, bytes: envelope },
      { cid: link, bytes: linked },
    ],
  };
}

function computeCid(code: number, bytes: Uint8Array): CID {
  const hash = createHash("sha256").update(bytes).digest();
  return CID.createV1(code, digest.create(sha256Code, new Uint8Array(hash)));
}
