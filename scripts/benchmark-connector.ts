import { fork } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { decodeFromCompressedBase64 } from "hdr-histogram-js";
import { protocolVersion } from "../schema/run/connector-protocol.ts";
import type { RunSpec } from "../schema/run/spec.ts";
import { ProcessHarness } from "../test/support/process-harness.ts";
import { run } from "../toolchain/exec.ts";

const phases = { warmupMs: 3_000, measureMs: 5_000, cooldownMs: 0 };
const steady = { kind: "open", ratePerSecond: 1_000, process: "uniform" } as const;
const saturating = { kind: "closed", users: 50, thinkTimeMs: 0 } as const;
const rounds = 3;

/** Compares the driver's built-in client with a connector in Go, in turns, against the stub server of the driver's benchmark. */
export async function compareConnector(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), "orrery-benchmark-"));
  const program = join(folder, "connector");
  await run("go", ["build", "-o", program, "."], {
    cwd: fileURLToPath(new URL("benchmark-connector", import.meta.url)),
  });
  const stub = fork(fileURLToPath(new URL("benchmark-stub.ts", import.meta.url)));
  const [{ port }] = (await once(stub, "message")) as [{ port: number }];
  const lines = [];
  try {
    for (let round = 1; round <= rounds; round += 1) {
      const builtInMs = (await measure(port, steady)).medianMs;
      const goMs = (await measure(port, steady, program)).medianMs;
      const builtInRate = (await measure(port, saturating)).rate;
      const goRate = (await measure(port, saturating, program)).rate;
      lines.push(
        `median at ${steady.ratePerSecond}/s: built-in ${builtInMs.toFixed(3)} ms, Go ${goMs.toFixed(3)} ms (+${(goMs - builtInMs).toFixed(3)} ms); ` +
          `highest rate: built-in ${builtInRate}/s, Go ${goRate}/s (${Math.round((100 * goRate) / builtInRate)} %)`,
      );
    }
  } finally {
    stub.disconnect();
    await rm(folder, { recursive: true });
  }
  return lines.join("\n");
}

/** Runs a driver, with a connector program or else with the built-in client, and returns what it recorded. */
async function measure(port: number, arrival: RunSpec["arrival"], program?: string) {
  const harness = await ProcessHarness.create();
  try {
    const conductor = await harness.startConductor();
    const parameters = {
      keys: 20,
      valueSize: 32,
      ports: { http: port },
      connector: { protocol: protocolVersion },
      operations: { get: { call: "get" } },
    };
    const spec = harness.publish({
      operations: { get: 1 },
      arrival,
      phases,
      endpoints: [{ group: "member", ordinal: 0, pod: "kv-0", url: `http://127.0.0.1:${port}` }],
      ...(program !== undefined && { system: "custom", parameters }),
    });
    await harness.startDriver(spec, 0, undefined, program === undefined ? {} : await harness.startConnector([program]));
    await harness.untilComplete(spec.run, conductor);
    const { get } = (await harness.workerResult(spec.run)).operations;
    if (get === undefined || get.succeeded < get.sent) throw new Error(`calls failed: ${JSON.stringify(get?.errors)}`);
    const latency = decodeFromCompressedBase64(get.latency);
    return {
      medianMs: latency.getValueAtPercentile(50) / 1000,
      rate: Math.round((1000 * latency.totalCount) / phases.measureMs),
    };
  } finally {
    await harness.destroy();
  }
}
