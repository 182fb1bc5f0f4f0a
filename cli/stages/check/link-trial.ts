import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { ApiException, type CoreV1Api, type KubeConfig, type V1Pod } from "@kubernetes/client-node";
import { z } from "zod";
import type { ClusterTarget } from "../../../components/cluster-target.ts";
import { linkTrialObjects, trialClient } from "../../../components/workload/link-trial.ts";
import { answered, coreApi, messageIn } from "../../../targets/kube-client.ts";

/** The result of the link fault test on one node. It is `unknown` if the test could not run or was inconclusive. */
export type LinkTrial =
  | { readonly outcome: "supported" }
  | { readonly outcome: "no-queue" | "no-duplication" | "unknown"; readonly reason: string };

const limitMs = 60_000;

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
  return await answered(config, () =>
    attempt().catch((error: unknown) => {
      if (!(error instanceof ApiException)) throw error;
      return nodes.map(() => unknown(`the cluster refused the trial: ${messageIn(error.body)}`));
    }),
  );
}

const unknown = (reason: string): LinkTrial => ({ outcome: "unknown", reason });

async function runPod(core: CoreV1Api, namespace: string, body: V1Pod): Promise<LinkTrial> {
  for (const container of body.spec?.containers ?? []) {
    // Locally built images are not in any registry.
    if (container.image?.startsWith("orrery.dev/")) container.imagePullPolicy = "Never";
  }
  const { metadata } = await core.createNamespacedPod({ namespace, body });
  for (const endMs = performance.now() + limitMs; performance.now() < endMs; await sleep(200)) {
    const result = resultOf(await core.readNamespacedPod({ namespace, name: metadata?.name ?? "" }));
    if (result !== undefined) return result;
  }
  return unknown(`the trial did not finish within ${limitMs / 1000} s`);
}

/** Returns the result of a test pod, or undefined while the test is still running. */
function resultOf({ status }: V1Pod): LinkTrial | undefined {
  const containers = status?.containerStatuses ?? [];
  const client = containers.find(({ name }) => name === trialClient)?.state?.terminated;
  if (client?.exitCode === 0) return judgeAnswers(client.message ?? "");
  for (const { name, image, state } of containers) {
    const waiting = state?.waiting?.reason ?? "";
    if (waiting.includes("Image")) return unknown(`the image ${image} is unavailable (${waiting})`);
    if (waiting.includes("Error")) return unknown(`container ${name} did not start (${waiting})`);
    if (state?.terminated) return unknown(`container ${name} exited with code ${state.terminated.exitCode}`);
  }
  return status?.phase === "Failed" ? unknown(`the pod failed: ${status.message ?? status.reason}`) : undefined;
}

const setAnswer = z.object({ problems: z.record(z.string(), z.string()).optional() });
const answersSchema = z.tuple([z.object({ problem: z.string().nullable() }), setAnswer, setAnswer]);

/**
 * Interprets the agent's responses to the `hello`, link cut and duplication requests. See nodes/fault-agent/README.md.
 */
function judgeAnswers(text: string): LinkTrial {
  const unexpected = unknown(`the agent answered ${text.trim().replaceAll("\n", " ") || "nothing"}`);
  let answers: z.output<typeof answersSchema>;
  try {
    answers = answersSchema.parse(JSON.parse(`[${text.trim().replaceAll("\n", ",")}]`));
  } catch {
    return unexpected;
  }
  const [hello, cut, duplication] = answers;
  // Strip the agent's advice about privileges, because the pod already has them.
  if (hello.problem !== null) return { outcome: "no-queue", reason: hello.problem.replace(/\. Give the agent .*/, "") };
  if (cut.problems === undefined || duplication.problems === undefined) return unexpected;
  if (Object.keys(cut.problems).length > 0) return unexpected;
  const [reason] = Object.values(duplication.problems);
  if (reason === undefined) return { outcome: "supported" };
  return reason.includes("cannot duplicate packets") ? { outcome: "no-duplication", reason } : unexpected;
}
