import type { KubeConfig, V1Pod } from "@kubernetes/client-node";
import {
  listDeployedPods,
  type PodOptions,
  podAddress,
  selectPod,
} from "../../engine/network/cluster/deployed-pods.ts";
import { containerStatusesOf, describePod, podLines } from "../../engine/network/cluster/pod-text.ts";
import { redactionOf } from "../../engine/redaction/redacted-session.ts";
import { visibleText } from "../../schema/logs/line-matcher.ts";
import { apiErrorText, coreApi, withClusterErrors } from "../../targets/kube-client.ts";
import { type CommandSession, deployedCommand, experimentOption, openSession } from "../terminal/session.ts";

/** `orrery pods [pod]`: lists the deployed pods with their problems, or prints the logs of one. */
export const command = deployedCommand()
  .argument("[pod]", "also print the logs of this pod, such as member-0 or conductor")
  .option(...experimentOption)
  .option("-n, --namespace <name>", "use the pods of this namespace, such as that of the fault agents")
  .action(async (name: string | undefined, options: PodOptions) => {
    const session = openSession(options);
    const { config, pods } = await listDeployedPods(options);
    const selected = name === undefined ? undefined : selectPod(pods, name);
    const described = await describePods(config, selected === undefined ? pods : [selected]);
    const logs = selected === undefined ? [] : await readLogs(config, selected, session);
    const lines = [
      ...described.flatMap(podLines),
      ...logs.flatMap(({ container, previous, text }) => [
        "",
        `--- log of container ${container}${previous ? ", before its last restart" : ""}`,
        ...text.trimEnd().split("\n"),
      ]),
    ];
    session.console.result(lines.map((line) => visibleText(line, "\t")).join("\n"), { pods: described, logs });
  });

async function describePods(config: KubeConfig, pods: readonly V1Pod[]) {
  const described = [];
  for (const [namespace, own] of Map.groupBy(pods, (pod) => podAddress(pod).namespace)) {
    const request = { namespace, fieldSelector: "type=Warning" };
    const { items } = await withClusterErrors(config, () => coreApi(config).listNamespacedEvent(request));
    const texts = own.map((pod) => describePod(pod, items));
    described.push(...(await redactionOf({ config, namespace }).redact(texts)));
  }
  return described;
}

/** Reads the logs that the node still has. A container that waits for its restart has only a previous log. */
async function readLogs(config: KubeConfig, pod: V1Pod, { console }: CommandSession) {
  const { namespace, pod: name } = podAddress(pod);
  const sources = containerStatusesOf(pod).flatMap(({ name: container, state, lastState }) => [
    ...(lastState?.terminated && !state?.terminated ? [{ container, previous: true }] : []),
    ...(state?.running || state?.terminated ? [{ container, previous: false }] : []),
  ]);
  const logs = [];
  for (const source of sources) {
    try {
      const text = await coreApi(config).readNamespacedPodLog({ namespace, name, timestamps: true, ...source });
      if (text) logs.push({ ...source, text });
    } catch (error) {
      console.warn(`cannot read a log of container ${source.container}: ${apiErrorText(error)}`);
    }
  }
  return await redactionOf({ config, namespace }).redact(logs);
}
