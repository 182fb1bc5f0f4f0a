import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { ApiException, type CoreV1Api, type KubeConfig, type V1Pod } from "@kubernetes/client-node";
import { z } from "zod";
import type { ClusterTarget } from "../../../components/cluster-target.ts";
import { linkTrialObjects, trialClient } from "../../../components/workload/link-trial.ts";
import { coreApi, statusMessageOf, withClusterErrors } from "../../../targets/kube-client.ts";

/** The result of the link fault test on one node. It is `unknown` if the test could not run or was inconclusive. */
export type LinkTrial =
  | { readonly outcome: "supported" }
  | { readonly outcome: "no-queue" | "no-duplication" | "unknown"; readonly reason: string };

const trialTimeoutMs = 60_000;

/**
 * Runs a fault agent on each of the given nodes and has it inject a link fault into its own pod. The test objects are
 * deleted afterward.
 *
 * @throws EnvironmentError if the cluster does not respond
 */
export async function tryLinkFaults(
  config: KubeConfig,
  nodes: readonly string[],
  images: ClusterTarget["images"],
): Promise<LinkTrial[]> {
  const core = coreApi(config);
  const objects = linkTrialObjects(randomBytes(4).toString("hex"), randomBytes(32).toString("hex"), images);
  const namespace = objects.namespace.metadata.name;
  const attempt = async (): Promise<LinkTrial[]> => {
    await core.createNamespace({ body: objects.namespace });
    try {
      await core.createNamespacedSecret({ namespace, body: objects.secret });
      await core.createNamespacedServiceAccount({ namespace, body: objects.account });
      return await Promise.all(nodes.map((node) => runPod(core, namespace, objects.podOn(node) as V1Pod)));
    } finally {
      await core.deleteNamespace({ name: namespace });
    }
  };
  return await withClusterErrors(config, () =>
    attempt().catch((error: unknown) => {
      if (!(error instanceof ApiException)) throw error;
      return nodes.map(() => unknownResult(`the cluster refused the trial: ${statusMessageOf(error.body)}`));
    }),
  );
}

const unknownResult = (reason: string): LinkTrial => ({ outcome: "unknown", reason });

async function runPod(core: CoreV1Api, namespace: string, body: V1Pod): Promise<LinkTrial> {
  for (const container of body.spec?.containers ?? []) {
    // Locally built images are not in any registry.
    if (container.image?.startsWith("orrery.dev/")) container.imagePullPolicy = "Never";
  }
  const { metadata } = await core.createNamespacedPod({ namespace, body });
  for (const endMs = performance.now() + trialTimeoutMs; performance.now() < endMs; await sleep(200)) {
    const result = resultOf(await core.readNamespacedPod({ namespace, name: metadata?.name ?? "" }));
    if (result !== undefined) return result;
  }
  return unknownResult(`the trial did not finish within ${trialTimeoutMs / 1000} s`);
}

/** Returns the result of a test pod, or undefined while the test is still running. */
function resultOf({ status }: V1Pod): LinkTrial | undefined {
  const containers = status?.containerStatuses ?? [];
  const client = containers.find(({ name }) => name === trialClient)?.state?.terminated;
  if (client?.exitCode === 0) return interpretResponses(client.message ?? "");
  for (const { name, image, state } of containers) {
    const waiting = state?.waiting?.reason ?? "";
    if (waiting.includes("Image")) return unknownResult(`the image ${image} is unavailable (${waiting})`);
    if (waiting.includes("Error")) return unknownResult(`container ${name} did not start (${waiting})`);
    if (state?.terminated) return unknownResult(`container ${name} exited with code ${state.terminated.exitCode}`);
  }
  return status?.phase === "Failed" ? unknownResult(`the pod failed: ${status.message ?? status.reason}`) : undefined;
}

const byPod = z.record(z.string(), z.string());
const setResponseSchema = z.object({ problems: byPod.optional(), codes: byPod.default({}) });
const responsesSchema = z.tuple([z.object({ problem: z.string().nullable() }), setResponseSchema, setResponseSchema]);

/**
 * Interprets the agent's responses to the `hello`, link cut and duplication requests. See nodes/fault-agent/README.md.
 */
function interpretResponses(text: string): LinkTrial {
  const unexpected = unknownResult(`the agent answered ${text.trim().replaceAll("\n", " ") || "nothing"}`);
  const failed = (problem: string) => unknownResult(`the agent could not change a link: ${problem}`);
  let responses: z.output<typeof responsesSchema>;
  try {
    responses = responsesSchema.parse(JSON.parse(`[${text.trim().replaceAll("\n", ",")}]`));
  } catch {
    return unexpected;
  }
  const [hello, cut, duplication] = responses;
  // Strip the agent's advice about privileges, because the pod already has them.
  if (hello.problem !== null) return { outcome: "no-queue", reason: hello.problem.replace(/\. Give the agent .*/, "") };
  if (cut.problems === undefined || duplication.problems === undefined) return unexpected;
  const [cutProblem] = Object.values(cut.problems);
  if (cutProblem !== undefined) return failed(cutProblem);
  const [reason] = Object.values(duplication.problems);
  if (reason === undefined) return { outcome: "supported" };
  const [code] = Object.values(duplication.codes);
  return code === "no-duplication" ? { outcome: code, reason } : failed(reason);
}
