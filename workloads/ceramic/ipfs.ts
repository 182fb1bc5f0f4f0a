import * as dagCbor from "@ipld/dag-cbor";
import type { CID } from "multiformats/cid";
import { z } from "zod";
import type { Endpoint } from "../../schema/run/spec.ts";
import { MemberClient } from "../core/member-client.ts";
import { type CallOptions, parseReply, type Reply } from "./peer.ts";
import { cborCid } from "./streams.ts";

const keySchema = z.object({ Key: z.string() });
const boundary = "orrery-block";

/** An IPFS block whose content identifies the user that created it. */
export interface IpfsBlock {
  readonly cid: CID;
  readonly bytes: Uint8Array;
  readonly fields: { readonly nonce: string; readonly user: number };
}

export function createBlock(nonce: string, user: number): IpfsBlock {
  const fields = { nonce, user };
  const bytes = dagCbor.encode(fields);
  return { cid: cborCid(bytes), bytes, fields };
}

/** A client for one peer's kubo RPC API. ceramic-one supports the same calls. */
export class IpfsPeer {
  readonly endpoint: Endpoint;
  readonly #client: MemberClient;

  /** @throws Error if the endpoint has no IPFS RPC address */
  constructor(endpoint: Endpoint) {
    const url = endpoint.attributes?.ipfs;
    if (url === undefined) {
      throw new Error(
        `the network exposes no IPFS RPC endpoint for ${endpoint.pod}; ipfs and recon operations need it`,
      );
    }
    this.endpoint = endpoint;
    this.#client = new MemberClient(endpoint, { url });
  }

  /** Stores a block and verifies that the peer returns the expected CID. */
  async put(block: IpfsBlock, call: CallOptions): Promise<Reply<string>> {
    const head = `--${boundary}\r\ncontent-disposition: form-data; name="file"; filename="block"\r\ncontent-type: application/octet-stream\r\n\r\n`;
    const body = Buffer.concat([Buffer.from(head), block.bytes, Buffer.from(`\r\n--${boundary}--\r\n`)]);
    const type = `multipart/form-data; boundary=${boundary}`;
    const path = "/api/v0/block/put?cid-codec=dag-cbor&mhtype=sha2-256";
    const reply = parseReply(await this.#post(path, body, type, call), keySchema);
    if (!reply.ok) {
      return reply;
    }
    const { Key } = reply.value;
    return Key === block.cid.toString()
      ? { ok: true, value: Key }
      : { ok: false, code: "other_block", why: `its CID is ${Key}, expected ${block.cid}` };
  }

  /** Fetches a block, from the network if necessary, and verifies its content. */
  async get(block: IpfsBlock, call: CallOptions): Promise<Reply<unknown>> {
    const path = `/api/v0/dag/get?arg=${block.cid}&output-codec=dag-json`;
    const schema = z.object({ nonce: z.literal(block.fields.nonce), user: z.literal(block.fields.user) });
    return parseReply(await this.#post(path, new Uint8Array(0), undefined, call), schema);
  }

  /** Registers the peer's interest in a model's events (ceramic-one only). */
  async registerInterest(model: string, call: CallOptions): Promise<Reply<unknown>> {
    return parseReply(
      await this.#post(`/ceramic/interests/model/${model}`, new Uint8Array(0), undefined, call),
      z.unknown(),
    );
  }

  /** Submits an event as a CAR file, encoded in multibase base64 (ceramic-one only). */
  async submitEvent(car: Uint8Array, call: CallOptions): Promise<Reply<unknown>> {
    const body = JSON.stringify({ data: `m${Buffer.from(car).toString("base64").replace(/=+$/, "")}` });
    return parseReply(await this.#post("/ceramic/events", Buffer.from(body), "application/json", call), z.unknown());
  }

  async close(): Promise<void> {
    await this.#client.close();
  }

  async #post(path: string, body: Uint8Array, type: string | undefined, { headers, limitMs }: CallOptions) {
    const all = { ...headers, ...(type === undefined ? {} : { "content-type": type }) };
    return await this.#client.attempt({ method: "POST", path, body, headers: all }, limitMs);
  }
}
