import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { OrreryHome } from "../../../toolchain/home.ts";
import { cluster as shared } from "../../support/cluster.ts";
import {
  create,
  restrictedNamespace,
  runScript,
  scriptPodSpec,
  startCluster,
  type TestCluster,
  until,
} from "./support.ts";

describe.skipIf(!shared.available)("pods on the local cluster", () => {
  const namespace = "local-test";
  let cluster: TestCluster;

  beforeAll(async () => {
    cluster = await startCluster(OrreryHome.fromEnvironment({ ...process.env, ...shared.environment() }));
    await restrictedNamespace(cluster, namespace);
    const serverScript = `
      const name = process.env.HOSTNAME;
      require("node:http").createServer((_, answer) => answer.end(name)).listen(8080);
    `;
    await create(cluster, {
      apiVersion: "v1",
      kind: "Service",
      metadata: { name: "peers", namespace },
      spec: { clusterIP: "None", publishNotReadyAddresses: true, selector: { app: "peers" }, ports: [{ port: 8080 }] },
    });
    await create(cluster, {
      apiVersion: "v1",
      kind: "Service",
      metadata: { name: "front", namespace },
      spec: { selector: { app: "peers" }, ports: [{ port: 80, targetPort: 8080 }] },
    });
    await create(cluster, {
      apiVersion: "apps/v1",
      kind: "StatefulSet",
      metadata: { name: "peers", namespace },
      spec: {
        replicas: 2,
        serviceName: "peers",
        podManagementPolicy: "Parallel",
        selector: { matchLabels: { app: "peers" } },
        template: {
          metadata: { labels: { app: "peers" } },
          spec: { ...scriptPodSpec(cluster.image, { script: serverScript }), restartPolicy: "Always" },
        },
      },
    });
  });

  test("a non-root pod writes to a volume of the default storage class, and deleting the claim deletes the volume", async () => {
    await create(cluster, {
      apiVersion: "v1",
      kind: "PersistentVolumeClaim",
      metadata: { name: "data", namespace },
      spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "16Mi" } } },
    });
    const script = `
      const fs = require("node:fs");
      fs.writeFileSync("/data/kept", "written by " + process.getuid());
      console.log(fs.readFileSync("/data/kept", "utf8"));
      try { fs.writeFileSync("/root-file", ""); } catch (error) { console.log(error.code); }
      console.log(/^Seccomp:\\t(\\d)/m.exec(fs.readFileSync("/proc/self/status", "utf8"))[1]);
    `;
    const output = await runScript(cluster, { name: "writer", namespace, script, claim: "data" });
    expect(output.split("\n")).toEqual(["written by 65532", "EROFS", "2"]);

    const volumesFolder = join(cluster.home.clusters, "local", "data", "volumes");
    const volumes = async () => (await readdir(volumesFolder)).filter((name) => name.startsWith(`${namespace}_data_`));
    expect(await volumes()).toHaveLength(1);
    await cluster.core.deleteNamespacedPod({ name: "writer", namespace });
    await cluster.core.deleteNamespacedPersistentVolumeClaim({ name: "data", namespace });
    await until("the volume's folder is gone", async () => (await volumes()).length === 0);
  });

  test("the DNS names of StatefulSet pods resolve to distinct addresses, and an unknown name fails quickly", async () => {
    const script = `
      const { lookup } = require("node:dns").promises;
      const names = [0, 1].map((ordinal) => "peers-" + ordinal + ".peers.${namespace}.svc.cluster.local");
      (async () => {
        const end = Date.now() + 20000;
        for (const name of names) {
          for (;;) {
            const found = await lookup(name).catch(() => undefined);
            if (found !== undefined) { console.log(found.address); break; }
            if (Date.now() > end) throw new Error(name);
          }
        }
        const start = Date.now();
        await lookup("nobody.peers.${namespace}.svc.cluster.local").catch((error) => console.log(error.code));
        if (Date.now() - start > 1000) throw new Error("a missing name took " + (Date.now() - start) + " ms");
      })();
    `;
    const lines = (await runScript(cluster, { name: "resolver", namespace, script })).split("\n");
    expect(lines.slice(0, 2).every((address) => /^192\.168\.\d+\.\d+$/.test(address))).toBe(true);
    expect(new Set(lines.slice(0, 2)).size).toBe(2);
    expect(lines[2]).toBe("ENOTFOUND");
  });

  test("a Service routes requests to all of its pods", async () => {
    const script = `
      (async () => {
        const seen = new Set();
        const end = Date.now() + 30000;
        while (seen.size < 2 && Date.now() < end) {
          const answer = await fetch("http://front.${namespace}/", { headers: { connection: "close" } }).catch(() => undefined);
          if (answer !== undefined) seen.add(await answer.text());
        }
        console.log([...seen].sort().join(" "));
      })();
    `;
    expect(await runScript(cluster, { name: "caller", namespace, script })).toBe("peers-0 peers-1");
  });

  test("a pod cannot connect to the internet or to the host", async () => {
    const { createServer } = await import("node:http");
    const clientAddresses: string[] = [];
    const server = createServer((request, response) => {
      clientAddresses.push(String(request.socket.remoteAddress));
      response.end("host");
    });
    await new Promise<void>((resolve) => server.listen(0, "0.0.0.0", resolve));
    const address = server.address();
    const port = typeof address === "object" && address !== null ? address.port : 0;
    const host = cluster.nodeAddress.replace(/\d+$/, (last) => String(Number(last) - 1));
    try {
      // The host can reach this address, so a failed connection from the pod is caused by the cluster's isolation.
      expect(await (await fetch(`http://${host}:${port}/`)).text()).toBe("host");
      clientAddresses.length = 0;
      const script = `
        const { connect } = require("node:net");
        const attempt = (host, port) => new Promise((resolve) => {
          const socket = connect({ host, port, timeout: 2000 });
          socket.once("connect", () => resolve("connected"));
          socket.once("timeout", () => resolve("silence"));
          socket.once("error", (error) => resolve(error.code));
        });
        (async () => {
          for (const [host, port] of [["${host}", ${port}], ["198.19.255.254", 80], ["198.20.0.1", 80]]) {
            console.log(await attempt(host, port));
          }
          process.exit(0);
        })();
      `;
      const outcomes = (await runScript(cluster, { name: "escapee", namespace, script })).split("\n");
      expect(outcomes).toHaveLength(3);
      expect(outcomes).not.toContain("connected");
      expect(clientAddresses).toEqual([]);
    } finally {
      server.close();
    }
  });
});
