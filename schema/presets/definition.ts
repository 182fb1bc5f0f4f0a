/** The definition of a chain preset. See docs/guides/presets.md. */

import type { z } from "zod";
import type { ValidationFinding } from "../advice/fixes.ts";
import type { CaptureRequests } from "../capture/section.ts";
import type { ChainRequests, chainRequests } from "../systems/custom-chain.ts";
import type { NeededSecret } from "../systems/system.ts";

/** The location of a chain's API in a pod. */
export type ApiLocation = {
  readonly port?: string | undefined;
  readonly path?: string | undefined;
};

/** The values of a preset's fields in `network.chain`, with their defaults. */
export type PresetSettings<Fields extends z.ZodRawShape = z.ZodRawShape> = ApiLocation & z.output<z.ZodObject<Fields>>;

/** Describes one family of chains, so that an experiment needs only `chain: {preset: <name>}`. */
export interface ChainPreset<Fields extends z.ZodRawShape = z.ZodRawShape> {
  readonly name: string;
  /** A preset whose requests this one inherits, together with its comparison of whole answers. */
  readonly extends?: string;
  /** The fields that the preset adds to `network.chain`. */
  readonly fields?: Fields;
  /** Returns requests in the form in which an experiment has them under `network.chain`. */
  requests?(settings: PresetSettings<Fields>): Partial<z.input<typeof chainRequests>>;
  /** Returns the requests whose responses are saved from a network that failed, as under `capture.requests`. */
  captures?(settings: PresetSettings<Fields>): CaptureRequests;
  /** The operations of the preset's driver. Each submits one transaction. */
  readonly operations?: readonly string[];
  /** Returns the address of a 32-byte private key. If it is defined, the pods get the addresses to fund. */
  addressOf?(privateKey: Uint8Array, settings: PresetSettings<Fields>): string | Promise<string>;
  /** The driver's connector has `stateRules`, which the property `balances` checks. */
  readonly hasStateRules?: true;
}

/** A key in a Secret of the cluster. */
export interface SecretKey {
  readonly secret: string;
  readonly key: string;
}

/** A preset with the abilities that only built-in presets can have. They are not a stable interface. */
export interface BuiltInPreset<Fields extends z.ZodRawShape = z.ZodRawShape> extends ChainPreset<Fields> {
  /** Returns the request for `final: finalized`. */
  finalizedRequest?(api: ApiLocation): ChainRequests["final"];
  /** The driver compares whole answers. Correct members may differ in these fields; docs/reference/state.md gives the reasons. */
  readonly mayDiffer?: readonly string[];
  /** The driver's connector has a `ledger` with receipts, and these operations transfer its token. */
  readonly tokenOperations?: readonly string[];
  /** The state rules have `latestValue`, which the property `tags` checks. */
  readonly hasLatestState?: true;
  /** Returns the names of the funded accounts that send no load. */
  otherAccounts?(members: number): readonly string[];
  /** The variable in which `setup` receives the private keys of the other accounts. */
  readonly setupKeysVariable?: string;
  /** Returns the key that funds the accounts, if the genesis does not. */
  funder?(settings: PresetSettings<Fields>): string | SecretKey | undefined;
  secrets?(settings: PresetSettings<Fields>): NeededSecret[];
  problems?(settings: PresetSettings<Fields>): ValidationFinding[];
  /** Returns the settings for the run specification, which has no secrets. Default: the preset's fields. */
  driverSettings?(settings: PresetSettings<Fields>): Readonly<Record<string, unknown>>;
  /** The driver reads the validators' weights from the chain. */
  readonly readsValidatorSet?: true;
  /** The driver can propose upgrades. Returns the pattern of the line that the old version logs when it halts. */
  haltLine?(proposal: string): string;
}

/** Returns its argument. Use it to infer the type of the settings. */
export const definePreset = <Fields extends z.ZodRawShape>(preset: ChainPreset<Fields>): ChainPreset<Fields> => preset;

/** Returns a JSON-RPC request to the API of a preset. */
export const rpcRequest = ({ port, path = "/" }: ApiLocation, method: string, params: unknown) => ({
  post: path,
  ...(port !== undefined && { port }),
  headers: {},
  json: { jsonrpc: "2.0", id: 1, method, params },
});
