import { cpus, loadavg } from "node:os";
import { parseArgs } from "node:util";
import { formatRatio } from "../analysis/report/format.ts";
import type { RunSpec } from "../schema/run/spec.ts";
import { QuorumChain } from "../test/support/chains/quorum-chain.ts";
import { OrreryHome } from "../toolchain/home.ts";
import { resolveTools } from "../toolchain/toolchain.ts";
import { connect } from "../workloads/quorum/connector.ts";

/**
 * Compares the connector's throughput with the raw throughput of three QBFT nodes on loopback. It runs the measurement
 * in workloads/quorum/reference.ts without a cluster, which is useful for profiling the connector (`node --cpu-prof
 * scripts/benchmark-quorum.ts`). It asserts nothing.
 */
const { values } = parseArgs({
  options: { transfers: { type: "string", default: "2000" }, pairs: { type: "string", default: "4" } },
});

const geth = (await resolveTools(OrreryHome.fromEnvironment(), ["goquorum"])).path("goquorum-geth");
const chain = await QuorumChain.start({ geth, nodes: 3, accounts: 64 });
try {
  const reference = { transfers: Number(values.transfers), pairs: Number(values.pairs) };
  const spec = {
    run: "benchmark",
    experiment: "quorum",
    system: "quorum",
    seed: 1,
    workers: 1,
    operations: { transfer: 1 },
    parameters: { keys: 1, valueSize: 32, reference },
    arrival: { kind: "open", ratePerSecond: 10 },
    endpoints: chain.endpoints,
  } as unknown as RunSpec;
  const connector = await connect(spec, { worker: 0, credentials: chain.credentials });
  const measured = await connector.measureBefore?.(new AbortController().signal);
  await connector.close();
  const ratio = measured?.reference_ratio;
  if (ratio === undefined || !("value" in ratio)) throw new Error(JSON.stringify(ratio ?? "nothing was compared"));
  console.log(`${cpus().length} cores, load ${loadavg()[0]?.toFixed(1)}: ${ratio.note}`);
  console.log(`connector / raw: ${formatRatio(ratio.value, 0)}   target 80 %`);
} finally {
  await chain.destroy();
}
