import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { KubeConfig } from "@kubernetes/client-node";
import { expect, onTestFinished, test, vi } from "vitest";
import { EnvironmentError } from "../../../schema/errors.ts";
import { ensureIngressIfUsed } from "../../../targets/ingress.ts";
import { silentProgress } from "../../../toolchain/progress.ts";

test("loads Traefik only if an Ingress exists, and continues with a note if the image is unavailable", async () => {
  const items: object[] = [];
  const server = createServer((_request, response) => {
    response.setHeader("content-type", "application/json");
    response.end(JSON.stringify({ apiVersion: "networking.k8s.io/v1", kind: "IngressList", metadata: {}, items }));
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => void server.close());
  const config = new KubeConfig();
  const { port } = server.address() as AddressInfo;
  config.loadFromClusterAndUser(
    { name: "here", server: `http://127.0.0.1:${port}`, skipTLSVerify: true },
    { name: "here" },
  );
  const bringImage = vi.fn(() => Promise.reject(new EnvironmentError("No registry answers.", "Wait.")));
  const notes: string[] = [];
  const progress = { ...silentProgress, note: (text: string) => notes.push(text) };
  const ensureIngress = () => ensureIngressIfUsed(config, bringImage, { progress }, false);

  await ensureIngress();
  expect(bringImage).not.toHaveBeenCalled();
  items.push({ metadata: { name: "page" } });
  await ensureIngress();
  expect(notes).toEqual([expect.stringMatching(/not served: No registry answers\. .*orrery open/)]);
});
