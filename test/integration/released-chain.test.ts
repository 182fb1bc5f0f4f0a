import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { mkdtemp, readdir, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { z } from "zod";
import { parseDeployedObjects } from "../../components/kubernetes/deployed.ts";
import { OrreryHome } from "../../toolchain/home.ts";
import { resolveTools } from "../../toolchain/toolchain.ts";
import { eventually } from "../support/chains/quorum-nodes.ts";
import { execute } from "../support/cli.ts";
import { freePorts } from "../support/ports.ts";
import { recorded, recordedPath, releasesToOpen } from "../support/releases.ts";

/** The name of a recorded network that was scaled from two nodes to three. The recording has its first node's data. */
const name = "released-quorum";
const withChain = releasesToOpen.filter((release) =>
  existsSync(recordedPath(release, `stacks/${name}/volumes.tar.gz`)),
);
const stateSchema = z.object({
  deployment: z.object({
    resources: z.array(z.object({ inputs: z.record(z.string(), z.unknown()).default({}) })),
  }),
});

describe.each(withChain)("chain data of a network deployed by release %s", (release) => {
  let folder: string;
  let data: string;
  let geth: string;
  let node: ChildProcess | undefined;

  beforeAll(async () => {
    geth = (await resolveTools(OrreryHome.fromEnvironment(), ["goquorum"])).path("goquorum-geth");
    folder = await mkdtemp(join(tmpdir(), "orrery-chain-"));
    await execute("tar", ["-xf", recordedPath(release, `stacks/${name}/volumes.tar.gz`), "-C", folder]);
    const files = await readdir(folder, { recursive: true });
    const chain = files.filter((file) => file.includes("data-quorum-0") && file.endsWith("/chaindata"));
    expect(chain).toHaveLength(1);
    data = join(folder, dirname(dirname(chain[0] ?? "")));
  });
  afterAll(async () => {
    if (node?.exitCode === null) {
      const exited = once(node, "exit");
      node.kill("SIGKILL");
      await exited;
    }
    await rm(folder, { recursive: true, force: true });
  });

  test("the current GoQuorum version opens the recorded data and finds existing blocks", async () => {
    const { deployment } = await recorded(release, `stacks/${name}/state.json.gz`, stateSchema);
    const { configMaps } = parseDeployedObjects(deployment.resources.map(({ inputs }) => inputs));
    const genesisFiles = Object.values(configMaps).flatMap((files) => files["genesis.json"] ?? []);
    expect(genesisFiles).toHaveLength(1);
    await writeFile(join(folder, "genesis.json"), genesisFiles[0] ?? "");
    const init = await execute(geth, ["--datadir", data, "init", join(folder, "genesis.json")]);
    expect(init.code, init.stderr).toBe(0);

    const [port = 0, peers = 0] = await freePorts(2);
    const httpFlags = ["--http", "--http.addr", "127.0.0.1", "--http.port", String(port)];
    const isolationFlags = [
      "--nodiscover",
      "--maxpeers",
      "0",
      "--port",
      String(peers),
      "--nat",
      "none",
      "--ipcdisable",
    ];
    node = spawn(geth, ["--datadir", data, ...httpFlags, ...isolationFlags], {
      stdio: "ignore",
      env: { HOME: folder },
    });
    const height = async () => {
      const request = { jsonrpc: "2.0", id: 1, method: "eth_blockNumber", params: [] };
      const headers = { "content-type": "application/json" };
      const response = await fetch(`http://127.0.0.1:${port}`, {
        method: "POST",
        headers,
        body: JSON.stringify(request),
      });
      return Number(z.object({ result: z.string() }).parse(await response.json()).result);
    };
    expect(await eventually("the node has its blocks", height, (blocks) => blocks > 0)).toBeGreaterThan(0);
  });
});
