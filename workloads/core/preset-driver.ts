/** The part of a chain preset that runs in the drivers and the conductor. See docs/guides/presets.md. */
import type { Endpoint, RunSpec } from "../../schema/run/spec.ts";
import type { BlockValidators, ConnectOptions, Connector } from "./connector.ts";
import type { LedgerConnector } from "./ledger-reader.ts";
import type { RpcError } from "./rpc-error.ts";
import type { StateRules } from "./state-rules.ts";
import type { ValidatorSet } from "./validator-set.ts";
import type { MemberCall, UpgradeProposal, WholeAnswerReader } from "./whole-answers.ts";

/** The access to the API that `chain.port` and `chain.path` locate. */
export interface PresetApi {
  /** The values of the preset's fields. */
  readonly settings: Readonly<Record<string, unknown>>;
  /** Returns the URL of a pod's API. */
  urlOf(endpoint: Endpoint): string;
  /** Makes one JSON-RPC call. It throws if the pod returns an error, or does not respond within 5 s. */
  readonly call: MemberCall;
}

/** The load that one worker sends through a preset. */
export interface PresetLoad extends PresetApi, ConnectOptions {
  readonly spec: RunSpec;
  /** The preset's operations that the workload has. */
  readonly operations: readonly string[];
  /** The pods that receive the transactions. */
  readonly endpoints: readonly Endpoint[];
  /** Returns the private keys of the funded accounts: those of all workers, and those that only this worker signs with. */
  readAccounts(): Promise<{ readonly all: readonly Uint8Array[]; readonly own: readonly Uint8Array[] }>;
}

/** The operations of a preset. Each must set `transaction` in its outcome, and honor the `endpoint` of its context. */
export interface PresetConnector extends Pick<Connector, "operations" | "requests" | "close"> {
  readonly stateRules?: StateRules;
}

/** The exports of a preset's driver module. */
export interface PresetDriver {
  connect(load: PresetLoad): Promise<PresetConnector>;
}

export interface WholeAnswerRequests extends Omit<WholeAnswerReader, "mayDiffer" | "read"> {
  /** Recognizes the errors that mean that the member lacks the data, or the method. */
  meaningOf?(error: RpcError): "absent" | "unsupported" | undefined;
}

/** Finds the validators in the JSON-RPC result for a block. */
export interface ValidatorsReader {
  (result: unknown): BlockValidators;
  /** Reads the earlier blocks that the validators of a block depend on. It never rejects. */
  prepare(result: unknown, resultAt: (height: number) => Promise<unknown>): Promise<void>;
}

/** A driver with the abilities that only built-in presets can have. */
export interface BuiltInPresetDriver {
  connect?(load: PresetLoad): Promise<LedgerConnector>;
  wholeAnswers?(call: MemberCall): WholeAnswerRequests;
  /** Returns a function that finds the validators in the JSON-RPC result of `chain.block`, if no expression does. */
  createValidatorsReader?(): ValidatorsReader;
  validatorSet?(api: PresetApi, member: Endpoint, height: number): Promise<ValidatorSet>;
  /** Returns a description of the proposal once it has passed. */
  propose?(api: PresetApi, proposal: UpgradeProposal): Promise<string>;
  /** @param section The `chain` section, whose keys are not among the settings */
  conformanceRules?(
    api: PresetApi,
    endpoint: Endpoint,
    section: Readonly<Record<string, unknown>>,
  ): Promise<Record<string, () => Promise<void>>>;
}
