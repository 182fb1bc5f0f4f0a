import { readFileSync } from "node:fs";
import { z } from "zod";
import { decideVerdict } from "../../../analysis/verdict.ts";
import { record } from "../../../checkers/state/record.ts";
import { EvmLedgerReader } from "../../../presets/evm/ledger-reader.ts";
import { hexOf } from "../../../presets/evm/rpc.ts";
import type { Endpoint, RunSpec } from "../../../schema/run/spec.ts";
import { sleepUntil } from "../../../workloads/core/clock.ts";
import type { MemberCall, PresetBlockReader } from "../../../workloads/core/whole-answers.ts";
import { blocks as blockReaderOf } from "../../../workloads/custom/blocks.ts";
import { compileRequest } from "../../../workloads/custom/requests.ts";
import type { RequestCompiler } from "../../../workloads/custom/single-request.ts";
import { VirtualClock } from "../virtual-clock.ts";
import { judgeState, loopbackSpec } from "./rpc-network.ts";
import { judgeRecordings, recordLoad, specOf } from "./simulated-chain.ts";

export type Preset = "evm" | "cometbft";
/** The number of consecutive blocks in a recording. They are replayed at one per second. */
export const recordedBlocks = 22;

export interface Recording {
  /** The height of the first block. */
  readonly first: number;
  readonly accounts: readonly string[];
  readonly token: string;
  /** The results by `[method, params]` as JSON. */
  readonly results: ReadonlyMap<string, unknown>;
}

export const recordingFile = (preset: Preset): string => `test/fixtures/rpc-answers/${preset}.jsonl`;

export function readRecording(preset: Preset): Recording {
  const [header, ...calls] = readFileSync(recordingFile(preset), "utf8")
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
  return {
    ...header,
    results: new Map(calls.map(([method, params, result]) => [JSON.stringify([method, params]), result])),
  };
}

export const specOfPreset = (preset: Preset, members: readonly Endpoint[]): RunSpec =>
  preset === "evm"
    ? loopbackSpec(
        { chain: { preset, final: "head", accounts: 2, fundFrom: "11".repeat(32) } },
        { operations: { transfer: 1, token_transfer: 1 }, workers: 1 },
        members,
      )
    : loopbackSpec({ chain: { preset }, operations: { get: { get: "/" } } }, { operations: { get: 1 } }, members);

/** Returns the readers of a preset, with a function in place of the network. */
export function readersOf(spec: RunSpec, { accounts, token }: Pick<Recording, "accounts" | "token">, call: MemberCall) {
  const transport: RequestCompiler = (definition, language) => {
    const makeRequest = compileRequest(definition, language);
    return async (member, values) => {
      const { body } = makeRequest({ ...values, height: BigInt(values.height ?? 0) });
      const { method, params } = JSON.parse(String(typeof body === "function" ? body() : body));
      return {
        kind: "answer",
        status: 200,
        body: JSON.stringify({ jsonrpc: "2.0", id: 1, result: await call(member, method, params) }),
      };
    };
  };
  const ledger = accounts.length === 0 ? undefined : new EvmLedgerReader(accounts, token, call);
  return { blocks: blockReaderOf(spec.parameters, transport) as PresetBlockReader, ledger };
}

/** Returns the recorded result as a node would give it while its head is at a height. */
function replay({ results }: Recording, head: number, method: string, params: unknown): unknown {
  if (method === "eth_blockNumber") return hexOf(head);
  const key = JSON.stringify([method, params]).replace(/"(latest|safe|finalized|pending)"/, `"${hexOf(head)}"`);
  const result = results.get(key) ?? null;
  if (method !== "status") return result;
  return { ...Object(result), sync_info: { ...Object(result).sync_info, latest_block_height: String(head) } };
}

/** Changes the results of one member. */
export type Mutation = (method: string, params: unknown, result: unknown, atMs: number) => unknown;

/** Replays a recording at three members, and returns the verdict of the state checker and the chain checker. */
export async function judgeReplay(preset: Preset, recording: Recording, mutate: Mutation) {
  const members = [0, 1, 2].map((ordinal) => ({
    group: "member",
    ordinal,
    pod: `member-${ordinal}`,
    url: "http://member",
  }));
  const spec = specOfPreset(preset, members);
  const readersAt = (clock: VirtualClock) =>
    readersOf(spec, recording, async ({ ordinal }, method, params) => {
      const atMs = clock.nowUs() / 1000;
      const result = replay(
        recording,
        recording.first + Math.min(recordedBlocks - 1, Math.floor(atMs / 1000)),
        method,
        params,
      );
      return ordinal === 1 ? mutate(method, params, result, atMs) : result;
    });
  const { properties } = await runStateChecker(spec, readersAt);
  const verdictOf = (all: typeof properties) => ({
    verdict: decideVerdict({ failures: [], objectives: [], properties: all }).verdict,
    texts: all.map(({ name, state, text }) => `${name} ${state}: ${text}`),
  });
  if (verdictOf(properties).verdict === "fail") return verdictOf(properties);
  return verdictOf([...properties, ...(await runChainChecker(readersAt)).properties]);
}

type ReadersAt = (clock: VirtualClock) => ReturnType<typeof readersOf>;

async function runStateChecker(spec: RunSpec, readersAt: ReadersAt) {
  const clock = new VirtualClock();
  const { blocks, ledger } = readersAt(clock);
  const { signal } = new AbortController();
  const status = async () => ({ faults: [] });
  const worker = { spec, status, connector: ledger ? { ledger } : {}, clock, startUs: 0, stop: signal, over: signal };
  const recorder = record(worker, spec.state ?? { properties: [], waived: [] }, blocks);
  const work = (async () => {
    await sleepUntil(clock, 18_000_000);
    await recorder.afterLoad?.();
    return await recorder.finish();
  })();
  await clock.runUntil(work);
  return judgeState(spec, z.json().parse((await work).observations));
}

async function runChainChecker(readersAt: ReadersAt) {
  const clock = new VirtualClock();
  const spec = specOf(3, 0);
  spec.chain.operations = [];
  const conditions = { faults: [], objectives: [], waive: ["participation"] };
  const recordings = await recordLoad(
    spec,
    clock,
    readersAt(clock).blocks,
    1,
    () => ({ transaction: "", ok: true }),
    conditions,
  );
  return await judgeRecordings(spec, recordings, conditions);
}
