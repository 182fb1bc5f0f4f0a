import { ApiException, type CoreV1Api } from "@kubernetes/client-node";
import { z } from "zod";
import { formatRoute, readIngressRoutes } from "../../engine/network/cluster/ingress-routes.ts";
import { currentMembers, formatMemberStatuses, memberStatuses } from "../../engine/network/cluster/member-status.ts";
import { findStack, locateStack } from "../../engine/network/pulumi/find-stack.ts";
import { fileInputError } from "../../schema/errors.ts";
import { withoutGroupPods } from "../../schema/network/groups.ts";
import { sharedNodeText } from "../../schema/placement/zones.ts";
import type { Endpoint } from "../../schema/run/spec.ts";
import { endpointSchema } from "../../schema/run/spec.ts";
import { type AnySystem, systems } from "../../schema/systems/index.ts";
import { coreApi, kubeConfigOf } from "../../targets/kube-client.ts";
import { type CommonOptions, deployedArgumentHelp, deployedCommand, openSession } from "../terminal/session.ts";

const outputsSchema = z.object({ namespace: z.string(), members: z.array(endpointSchema) });

/** `orrery status <experiment>`: shows the status of each member of a deployed network, and its Ingresses. */
export const command = deployedCommand()
  .argument("<experiment>", deployedArgumentHelp)
  .action(async (experiment: string, options: CommonOptions) => {
    const session = openSession(options);
    const stack = await findStack(experiment, options, session);
    const outputs = outputsSchema.safeParse(await stack.outputs());
    if (!outputs.success) {
      const fix = "Wait for the deployment to finish, or run `orrery up` again if it failed.";
      throw fileInputError(experiment, `the first deployment of the stack ${stack.name} has not finished.`, fix);
    }
    const { namespace } = outputs.data;
    const config = kubeConfigOf((await locateStack(stack)).connection);
    const api = coreApi(config);
    const pods = await api.listNamespacedPod({ namespace });
    const members = await currentMembers(config, namespace, outputs.data.members, pods.items);
    const { items: nodes } = await api.listNode().catch((error: unknown) => {
      // Without permission to list nodes, the node names are still available from the pods.
      if (error instanceof ApiException && error.code === 403) return { items: [] };
      throw error;
    });
    const statuses = memberStatuses(members, pods.items, await fetchPeerConnections(api, namespace, members), nodes);
    const voters = new Set(withoutGroupPods(members).map(({ pod }) => pod));
    const shared = sharedNodeText(
      statuses.filter(({ pod }) => voters.has(pod)),
      nodes.length,
    );
    if (shared !== undefined) session.console.warn(shared);
    const ready = statuses.filter((member) => member.ready).length;
    const ingresses = await readIngressRoutes(config, namespace);
    const text = [formatMemberStatuses(statuses), ...ingresses.map(formatRoute)].join("\n");
    session.console.result(text, { stack: stack.name, namespace, ready, members: statuses, ingresses });
  });

/**
 * Returns the IDs of the peers that each member is connected to, by pod name. Members that do not respond are omitted.
 */
async function fetchPeerConnections(api: CoreV1Api, namespace: string, members: readonly Endpoint[]) {
  const answers = await Promise.all(
    members.map(async (member): Promise<[string, readonly string[]] | undefined> => {
      const request = Object.values<AnySystem>(systems).flatMap((system) => system.connections?.(member) ?? [])[0];
      if (request === undefined) return undefined;
      const { path, port, idsIn } = request;
      const text = await api
        .connectPostNamespacedPodProxyWithPath({ name: `${member.pod}:${port}`, namespace, path })
        .catch(() => undefined); // If the member is down, its pod status already shows that.
      if (text === undefined) return undefined;
      return [member.pod, idsIn(typeof text === "string" ? JSON.parse(text) : text)];
    }),
  );
  return new Map(answers.filter((answer) => answer !== undefined));
}
