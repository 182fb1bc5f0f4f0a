import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { z } from "zod";
import { parseDeployedObjects } from "../../components/kubernetes/deployed.ts";
import { copyNpmProject } from "../../images/npm-project.ts";
import { images } from "../../images/table.ts";
import { OrreryHome } from "../../toolchain/home.ts";
import { resolveTools } from "../../toolchain/toolchain.ts";
import { eventually } from "../support/chains/quorum-nodes.ts";
import { execute } from "../support/cli.ts";
import { freePorts } from "../support/ports.ts";
import { recorded, recordedPath, releasesToOpen } from "../support/releases.ts";

const name = "released-ceramic";
const documents = `stacks/${name}/documents.json`;
const stateSchema = z.object({
  deployment: z.object({
    resources: z.array(z.object({ inputs: z.record(z.string(), z.unknown()).default({}) })),
  }),
});
const streamSchema = z.object({ state: z.object({ metadata: z.object({ tags: z.array(z.string()) }) }) });

/** Runs the js-ceramic and kubo versions of the current images on the data that a release stored on one peer. */
describe.each(releasesToOpen.filter((release) => existsSync(recordedPath(release, documents))))(
  "Ceramic documents of a network deployed by release %s",
  (release) => {
    const processes: ChildProcess[] = [];
    let folder: string;
    let url: string;

    const start = (file: string, args: readonly string[], env: NodeJS.ProcessEnv): void => {
      const options = { stdio: "ignore", env: { HOME: folder, PATH: process.env.PATH, ...env } } as const;
      processes.push(spawn(file, args, options));
    };

    beforeAll(async () => {
      folder = await mkdtemp(join(tmpdir(), "orrery-documents-"));
      await execute("tar", ["-xf", recordedPath(release, `stacks/${name}/volumes.tar.gz`), "-C", folder]);
      const volumes = await readdir(folder);
      const volume = (claim: string) =>
        join(folder, volumes.find((entry) => entry.includes(`_${claim}-ceramic-0-0_`)) ?? "");
      const [api = 0, rpc = 0, swarm = 0, metrics = 0] = await freePorts(4);
      url = `http://127.0.0.1:${api}`;

      const home = OrreryHome.fromEnvironment();
      const kubo = (await resolveTools(home, ["kubo"])).path("kubo");
      const ipfs = join(volume("ipfs-data"), "config");
      const addresses = { API: `/ip4/127.0.0.1/tcp/${rpc}`, Gateway: [], Swarm: [`/ip4/127.0.0.1/tcp/${swarm}`] };
      const config = { ...JSON.parse(await readFile(ipfs, "utf8")), Peering: { Peers: [] }, Addresses: addresses };
      await writeFile(ipfs, JSON.stringify(config));
      start(kubo, ["daemon", "--migrate", "--enable-pubsub-experiment"], {
        IPFS_PATH: volume("ipfs-data"),
        IPFS_TELEMETRY: "off",
      });

      const [project] = images.ceramic.parts.filter((part) => part.kind === "npm-project");
      if (project === undefined) throw new Error("the image of js-ceramic has no npm project");
      await copyNpmProject(project, join(folder, "node_modules"), { home });
      const { deployment } = await recorded(release, `stacks/${name}/state.json.gz`, stateSchema);
      const { configMaps } = parseDeployedObjects(deployment.resources.map(({ inputs }) => inputs));
      const [text = ""] = Object.values(configMaps).flatMap((files) => files["daemon-config.json"] ?? []);
      const settings = JSON.parse(text.replaceAll("/ceramic-data", volume("ceramic-data")));
      Object.assign(settings["http-api"], { hostname: "127.0.0.1", port: api });
      Object.assign(settings.ipfs, { host: `http://127.0.0.1:${rpc}` });
      Object.assign(settings.metrics, { "prometheus-exporter-port": metrics });
      settings.node["private-seed-url"] = `inplace:ed25519#${"7".repeat(64)}`;
      await writeFile(join(folder, "daemon.config.json"), JSON.stringify(settings));
      const program = join(folder, "node_modules/@ceramicnetwork/cli/bin/ceramic.js");
      start(process.execPath, [program, "daemon", "--config", join(folder, "daemon.config.json")], {
        NODE_ENV: "production",
      });
    });
    afterAll(async () => {
      const running = processes.filter(({ exitCode, signalCode }) => exitCode === null && signalCode === null);
      const exits = running.map((child) => once(child, "exit"));
      for (const child of running) child.kill("SIGKILL");
      await Promise.all(exits);
      await rm(folder, { recursive: true, force: true });
    });

    test("the current js-ceramic version loads every recorded document", async () => {
      const health = async () => (await fetch(`${url}/api/v0/node/healthcheck`)).status;
      await eventually("the peer is healthy", health, (status) => status === 200);
      const written = await recorded(release, documents, z.record(z.string(), z.string()));
      const found = Object.keys(written).map(async (stream) => {
        const response = await fetch(`${url}/api/v0/streams/${stream}?sync=0`);
        return [stream, streamSchema.parse(await response.json()).state.metadata.tags[0]] as const;
      });
      expect(Object.fromEntries(await Promise.all(found))).toEqual(written);
      expect(Object.keys(written).length).toBeGreaterThan(0);
    });
  },
);
