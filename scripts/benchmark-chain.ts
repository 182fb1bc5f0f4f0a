import { fork } from "node:child_process";
import { hash as digest } from "node:crypto";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { newChainLog } from "../checkers/chain/record/observation-log.ts";
import { record } from "../checkers/chain/record/record.ts";
import { registerBuiltInCheckers } from "../checkers/index.ts";
import { registerBuiltInPresets } from "../presets/index.ts";
import { judgeRecordings, plainChain, specOf } from "../test/support/chains/simulated-chain.ts";
import { stubChain, stubSection } from "../test/support/chains/stub-chain.ts";
import { systemClock } from "../workloads/core/clock.ts";
import { blocks } from "../workloads/custom/blocks.ts";

registerBuiltInCheckers();
registerBuiltInPresets();

/**
 * This script prints the CPU time needed to monitor a chain and to evaluate the observations. A child process serves
 * the stub members.
 */
const cpuSeconds = (): number => (process.cpuUsage().user + process.cpuUsage().system) / 1e6;

async function watch(seconds: number): Promise<void> {
  const members = fork(import.meta.filename, ["serve"]);
  const [endpoints] = await once(members, "message");
  const spec = { ...specOf(100, 0), endpoints };
  const { signal } = new AbortController();
  const reader = blocks({ ...stubSection, ports: {} }) as NonNullable<ReturnType<typeof blocks>>;
  const recorder = record({ spec, index: 0, clock: systemClock, stop: signal, over: signal }, spec.chain, reader);
  await sleep(5_000);
  const before = cpuSeconds();
  await sleep(seconds * 1000);
  const cores = (cpuSeconds() - before) / seconds;
  await recorder.afterLoad?.();
  const { coverage } = await judgeRecordings(spec, [await recorder.finish()], plainChain());
  members.disconnect();
  console.log(`watching 100 members at one block a second: ${cores.toFixed(3)} cores; ${coverage}`);
}

async function judge(members: number, heights: number): Promise<void> {
  const log = newChainLog(0);
  for (let height = 1; height <= heights; height += 1) {
    const hash = digest("sha256", String(height));
    for (let member = 0; member < members; member += 1) {
      const time_us = height * 1e6 + member * 1_013;
      log.chain_heads.add({ member, time_us, state: "ok", head: height, final: height, problem: null });
      log.chain_blocks.add({ member, time_us, height, hash, final: 1 });
    }
    for (const id of [`a${hash}`, `b${hash}`]) {
      log.chain_transactions.add({
        id,
        operation: "send",
        account: null,
        member: 0,
        intended_us: height * 1e6 - 5e5,
        acknowledged: 1,
      });
      log.chain_inclusions.add({ id, height, hash });
    }
  }
  const end = { startHeight: 0, target: heights, waitFromMs: heights * 1000, endMs: heights * 1000 + 1 };
  const observations = {
    ...end,
    isInterrupted: false,
    exampleTransaction: null,
    differentBodies: null,
    blockProblems: {},
  };
  let before = 0; // Reading starts once the last file has been written.
  const write = (rows: (typeof log)[keyof typeof log]) => async (path: string) => {
    await rows.write(path);
    before = cpuSeconds();
  };
  const files = Object.fromEntries(Object.entries(log).map(([name, rows]) => [`${name}.parquet`, write(rows)]));
  const { text } = await judgeRecordings(specOf(members, 0), [{ observations, files }], plainChain());
  console.log(`reading and judging: ${(cpuSeconds() - before).toFixed(1)} s; ${text}`);
}

if (process.argv[2] === "serve") {
  const { endpoints, close } = await stubChain(100, 1_000);
  process.once("disconnect", close).send?.(endpoints);
} else {
  await watch(20);
  await judge(4, 100_000);
  await judge(100, 10_000);
}
