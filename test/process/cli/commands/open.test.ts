import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join, resolve } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { temporaryFolder } from "../../../support/toolchain.ts";

const metadata = { name: "web-http", namespace: "ns" };
const services = [{ metadata, spec: { selector: { app: "web" }, ports: [{ name: "http", port: 3000 }] } }];
const pods = [{ metadata: { name: "web-0" }, status: { conditions: [{ type: "Ready", status: "True" }] } }];

/** Runs `orrery open web-http` until it forwards a port, against an API server with these Ingresses. */
async function messagesWith(ingresses: readonly object[]): Promise<string> {
  const lists: Readonly<Record<string, readonly object[]>> = { services, pods, ingresses };
  const server = createServer(({ url = "" }, response) => {
    const items = lists[url.split("?")[0]?.split("/").at(-1) ?? ""];
    response.setHeader("content-type", "application/json").end(JSON.stringify({ items }));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const folder = await temporaryFolder();
  const cluster = {
    server: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    "insecure-skip-tls-verify": true,
  };
  const contexts = [{ name: "x", context: { cluster: "c", user: "u" } }];
  const env = { ORRERY_HOME: join(folder, "home"), KUBECONFIG: join(folder, "kubeconfig") };
  await writeFile(env.KUBECONFIG, JSON.stringify({ clusters: [{ name: "c", cluster }], contexts, users: [] }));
  const command = spawn(process.execPath, [resolve("cli/orrery.js"), "open", "web-http", "--context", "x"], { env });
  let messages = "";
  command.stderr.on("data", (text) => {
    messages += text;
    if (messages.includes("Ctrl-C") && !command.killed) command.kill("SIGINT");
  });
  await once(command, "close");
  return messages;
}

test("open says that it forwards a port if there is no Ingress", async () => {
  expect(await messagesWith([])).toContain("forwarding a local port to web-0, because no Ingress serves web-http");
});

test("open names the address of an Ingress that it cannot reach, and says that it bypasses it", async () => {
  const status = { loadBalancer: { ingress: [{ ip: "192.0.2.1" }] } };
  const messages = await messagesWith([{ metadata, spec: { rules: [{ host: "127.0.0.1:9" }] }, status }]);
  expect(messages).toContain("Ingress web-http: http://127.0.0.1:9/ at 192.0.2.1");
  expect(messages).toContain("forwarding a local port to web-0, which bypasses the Ingress");
});
