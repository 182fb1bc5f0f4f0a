import { join } from "node:path";
import type { CoreV1Event, V1Pod } from "@kubernetes/client-node";
import { expect, test, vi } from "vitest";
import { deploy } from "../../../../cli/stages/deploy/deploy.ts";
import { imagesIn, refusedImageText } from "../../../../cli/stages/deploy/refused-image.ts";
import { RunFailure } from "../../../../schema/errors.ts";
import { fakeHome } from "../../../support/stubs/fake-pulumi.ts";
import { stubCluster, writeKubeconfig } from "../../../support/stubs/stub-cluster.ts";

const image = "registry.test/forbidden/kv:1";
const answers = (text: string) =>
  `Failed to pull image "${image}": rpc error: code = Unknown desc = failed to pull and unpack image "${image}": ${text}`;
const missing = answers(`failed to resolve reference "${image}": ${image}: not found`);

/** A pod that waits for its image, and what the kubelet has said of it. */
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
  answers("429 Too Many Requests: toomanyrequests: You have reached your unauthenticated pull rate limit."),
  answers(
    `failed to resolve reference "${image}": pull access denied, repository does not exist or may require authorization`,
  ),
  answers(`unexpected status from HEAD request to https://registry.test/v2/kv/manifests/1: 403 Forbidden`),
  `Failed to pull image "${image}": Error response from daemon: manifest for ${image} not found: manifest unknown`,
  `Failed to pull image "${image}": reading manifest 1 in registry.test/kv: unauthorized: not authorized`,
])("an image that a registry refuses twice is given up: %s", (message) => {
  const [pods, events] = waiting({ message });
  expect(refusedImageText(pods, events, new Set([image]))).toContain(
    `kv-0 cannot start, because the cluster cannot pull the image ${image}`,
  );
});

test("on kind and minikube, the remedy is to give the image to Docker", () => {
  const textOn = (target: string) => refusedImageText(...waiting(), new Set([image]), target);
  for (const target of ["kind", "minikube"]) expect(textOn(target)).toContain("`docker build`");
  expect(textOn("context")).toContain("orrery images push <registry> <experiment file>");
});

test.each<[string, Parameters<typeof waiting>[0], string]>([
  ["the network fails", { message: answers("dial tcp: lookup registry.test: no such host"), count: 9 }, image],
  ["the registry is slow", { message: answers("failed to authorize: Get: net/http: TLS handshake timeout") }, image],
  ["the registry has trouble", { message: answers("unexpected status: 503 Service Unavailable") }, image],
  ["too many ask", { message: answers("429 Too Many Requests: toomanyrequests: pull rate limit") }, image],
  ["it was refused once, maybe before its credentials were there", { count: 1 }, image],
  ["it came in the end", { reason: "PodInitializing" }, image],
  ["the pod is of an earlier deployment", {}, "registry.test/kv:2"],
])("an image is waited for where %s", (_case, state, wanted) => {
  expect(refusedImageText(...waiting(state), new Set([wanted]))).toBeUndefined();
});

test("an image that does not exist ends a deployment with an error that names it, and pulumi with it", async () => {
  const [pods, events] = waiting();
  const server = await stubCluster({ items: { pods, events } });
  const kubeconfig = await writeKubeconfig(join(await fakeHome(), "kubeconfig"), "it", server);
  const console = { terminal: false, info: vi.fn(), warn: vi.fn(), live: vi.fn() } as never;
  const up = async (
    _cluster: unknown,
    _loaded: unknown,
    { children }: { children: AbortSignal },
    images?: Set<string>,
  ) => {
    const inputs = { spec: { template: { spec: { containers: [{ name: "kv", image }] } } } };
    for (const found of imagesIn(inputs)) images?.add(found);
    await new Promise((resolve) => children.addEventListener("abort", resolve)); // it waits for pods
    throw new RunFailure("pulumi up of stack kv-local failed");
  };
  const never = new AbortController().signal;
  const signals = { command: never, children: never };
  const deployed = deploy({
    stack: { up },
    connection: { kubeconfig, context: "it" } as never,
    loaded: { experiment: { name: "kv", network: { system: "kv" } } } as never,
    console,
    signals,
  });
  const named = new RegExp(`^kv-0 cannot start, because the cluster cannot pull the image ${image}: .*: not found\n`);
  await expect(deployed).rejects.toThrow(named);
});
