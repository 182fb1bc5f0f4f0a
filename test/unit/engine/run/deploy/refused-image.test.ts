import { join } from "node:path";
import type { CoreV1Event, V1Pod } from "@kubernetes/client-node";
import { expect, test } from "vitest";
import { createReporter } from "../../../../../engine/events.ts";
import { deploy } from "../../../../../engine/run/deploy/deploy.ts";
import { imagesIn, refusedImageText } from "../../../../../engine/run/deploy/refused-image.ts";
import { RunFailure } from "../../../../../schema/errors.ts";
import { fakeHome } from "../../../../support/stubs/fake-pulumi.ts";
import { stubCluster, writeKubeconfig } from "../../../../support/stubs/stub-cluster.ts";

const image = "registry.test/forbidden/kv:1";
const pullError = (text: string) =>
  `Failed to pull image "${image}": rpc error: code = Unknown desc = failed to pull and unpack image "${image}": ${text}`;
const missing = pullError(`failed to resolve reference "${image}": ${image}: not found`);

/** Returns a pod that is waiting for its image, and the kubelet's event about the failed pull. */
function waiting({ message = missing, count = 2, reason = "ImagePullBackOff" } = {}): [V1Pod[], CoreV1Event[]] {
  const pod: V1Pod = {
    metadata: { name: "kv-0", uid: "u" },
    spec: { containers: [{ name: "kv", image }] },
    status: {
      containerStatuses: [
        { name: "kv", image, imageID: "", ready: false, restartCount: 0, state: { waiting: { reason } } },
      ],
    },
  };
  const event = {
    metadata: {},
    involvedObject: { kind: "Pod", name: "kv-0", uid: "u", fieldPath: "spec.containers{kv}" },
    type: "Warning",
    reason: "Failed",
    message,
    count,
    lastTimestamp: new Date(Date.now() + 60_000),
  };
  return [[pod], [event]];
}

test.each([
  missing,
  pullError("429 Too Many Requests: toomanyrequests: You have reached your unauthenticated pull rate limit."),
  pullError(
    `failed to resolve reference "${image}": pull access denied, repository does not exist or may require authorization`,
  ),
  pullError(`unexpected status from HEAD request to https://registry.test/v2/kv/manifests/1: 403 Forbidden`),
  `Failed to pull image "${image}": Error response from daemon: manifest for ${image} not found: manifest unknown`,
  `Failed to pull image "${image}": reading manifest 1 in registry.test/kv: unauthorized: not authorized`,
])("reports an image that the registry has rejected twice: %s", (message) => {
  const [pods, events] = waiting({ message });
  expect(refusedImageText(pods, events, new Set([image]))).toContain(
    `kv-0 cannot start, because the cluster cannot pull the image ${image}`,
  );
});

test("suggests `docker build` on kind and minikube, and `orrery images push` on other clusters", () => {
  const textOn = (target: string) => refusedImageText(...waiting(), new Set([image]), target);
  for (const target of ["kind", "minikube"]) expect(textOn(target)).toContain("`docker build`");
  expect(textOn("context")).toContain("orrery images push <registry> <experiment file>");
});

test.each<[string, Parameters<typeof waiting>[0], string]>([
  ["the network fails", { message: pullError("dial tcp: lookup registry.test: no such host"), count: 9 }, image],
  ["the registry is slow", { message: pullError("failed to authorize: Get: net/http: TLS handshake timeout") }, image],
  ["the registry is unavailable", { message: pullError("unexpected status: 503 Service Unavailable") }, image],
  [
    "the registry rate-limits the pull",
    { message: pullError("429 Too Many Requests: toomanyrequests: pull rate limit") },
    image,
  ],
  ["the pull was rejected only once, possibly before the credentials existed", { count: 1 }, image],
  ["the pull eventually succeeded", { reason: "PodInitializing" }, image],
  ["the pod belongs to an earlier deployment", {}, "registry.test/kv:2"],
])("does not report an image if %s", (_case, state, deployedImage) => {
  expect(refusedImageText(...waiting(state), new Set([deployedImage]))).toBeUndefined();
});

test("aborts pulumi and fails the deployment with the image's name if the image does not exist", async () => {
  const [pods, events] = waiting();
  const server = await stubCluster({ items: { pods, events } });
  const kubeconfig = await writeKubeconfig(join(await fakeHome(), "kubeconfig"), "it", server);
  const reporter = createReporter(() => {});
  const up = async (
    _cluster: unknown,
    _loaded: unknown,
    { children }: { children: AbortSignal },
    images?: Set<string>,
  ) => {
    const inputs = { spec: { template: { spec: { containers: [{ name: "kv", image }] } } } };
    for (const found of imagesIn(inputs)) images?.add(found);
    await new Promise((resolve) => children.addEventListener("abort", resolve)); // Simulates waiting for pods.
    throw new RunFailure("pulumi up of stack kv-local failed");
  };
  const idleSignal = new AbortController().signal;
  const signals = { command: idleSignal, children: idleSignal };
  const deployed = deploy({
    stack: { up, drift: async () => [] },
    connection: { kubeconfig, context: "it" } as never,
    loaded: { experiment: { name: "kv", network: { system: "kv" } } } as never,
    reporter,
    signals,
  });
  const expectedMessage = new RegExp(
    `^kv-0 cannot start, because the cluster cannot pull the image ${image}: .*: not found\n`,
  );
  await expect(deployed).rejects.toThrow(expectedMessage);
});
