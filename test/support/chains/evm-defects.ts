import { type TestContext, vi } from "vitest";
import { type EvmNetworkOptions, evmNetwork, type Interceptor } from "./evm-network.ts";
import { checkState } from "./rpc-network.ts";

export const hex = (value: bigint | number): string => `0x${value.toString(16)}`;
export const plusOne = (value: unknown) => (value === "0x" ? value : hex(BigInt(String(value)) + 1n));
export const honest: Interceptor = (_, forward) => forward();

export interface Scenario extends EvmNetworkOptions {
  /** If true, the defect applies from the start instead of after the initial state has been read. */
  readonly isFromStart?: boolean;
  /** If true, the defect already applies while the load is prepared. */
  readonly isInSetup?: boolean;
  /** The properties to check. The default is those that compare members with the ledger. */
  readonly properties?: readonly string[];
  readonly waitMs?: number;
}

/** Runs a workload and the state checker on a real EVM whose responses pass through `defect`. */
export async function checkEvm(context: TestContext, defect: Interceptor, scenario: Scenario = {}) {
  const {
    isInSetup,
    isFromStart = isInSetup,
    waitMs,
    properties = ["balances", "receipts", "tokens"],
    ...options
  } = scenario;
  const network = await evmNetwork(context, options);
  const planned = network.spec.state?.properties ?? [];
  const spec = {
    ...network.spec,
    state: { properties: planned.filter((name) => properties.includes(name)), waived: [] },
  };
  if (isInSetup) network.intercept(defect);
  const { connector, sendAll } = await network.connect();
  let isFollowing = false;
  network.intercept((call, forward, chain) => {
    isFollowing ||= call.method === "eth_getBlockByNumber" && call.params[1] === true;
    return isFollowing || isFromStart ? defect(call, forward, chain) : forward();
  });
  const load = async () => {
    await vi.waitUntil(() => isFollowing, 30_000);
    await sendAll();
    await sendAll();
    await network.chain.call("anvil_mine", 3);
  };
  return { ...(await checkState(spec, connector, load, waitMs)), spec, chain: network.chain };
}

/** Returns an interceptor that changes the results of the matching methods at the given members. */
export const changing =
  (methods: RegExp, change: (result: unknown, params: readonly unknown[]) => unknown, members = [1]): Interceptor =>
  async ({ method, params, member }, forward) =>
    members.includes(member) && methods.test(method) ? change(await forward(), params) : await forward();

export const inReceipts = (fields: object) => (result: unknown) =>
  Array.isArray(result) ? result.map((receipt) => ({ ...receipt, ...fields })) : result && { ...result, ...fields };
