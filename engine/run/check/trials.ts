import { fileURLToPath } from "node:url";
import type { KubeConfig } from "@kubernetes/client-node";
import { nameLabel } from "../../../components/kubernetes/labels.ts";
import { namespaceOf } from "../../../components/names.ts";
import { packageOf } from "../../../components/system-package.ts";
import { messageOf } from "../../../schema/errors.ts";
import type { Experiment } from "../../../schema/experiment.ts";
import { importModule } from "../../../schema/files/experiment-sources.ts";
import { groupLabel, releaseNetworkLabel } from "../../../schema/network/member-pods.ts";
import { clientParameters } from "../../../schema/placement/endpoint-groups.ts";
import { memberGroup } from "../../../schema/systems/custom-containers.ts";
import type { Check } from "../../../toolchain/doctor.ts";
import { type ConnectorModule, loadConnector, type Trial } from "../../../workloads/core/connector.ts";
import type { MemberResponse } from "../../../workloads/core/exchange.ts";
import { readyPodsOf } from "../../network/cluster/pods.ts";
import {
  type ProxiedRequest,
  type ProxiedResponse,
  sendProxiedRequest,
} from "../../network/cluster/proxied-request.ts";

const maxShownCharacters = 200;

/**
 * Sends each request that an experiment defines to every ready pod that it is meant for, and reports the responses as checks.
 * Returns no checks if the network is not deployed or the experiment defines no requests.
 */
export async function checkRequests(config: KubeConfig, experiment: Experiment): Promise<Check[]> {
  const { name, network } = experiment;
  const packaged = packageOf(network.system)?.connector;
  const { trials }: Pick<ConnectorModule, "trials"> =
    packaged === undefined ? await loadConnector(network.system) : await importModule(fileURLToPath(packaged));
  if (trials === undefined) return [];
  const namespace = namespaceOf(name);
  const hasReleases = network.system === "custom" && network.deploy !== undefined;
  const labels = hasReleases ? { [releaseNetworkLabel]: name } : { [nameLabel]: network.system };
  const ready = await readyPodsOf(config, namespace, labels);
  const podsOf = (group = memberGroup) =>
    ready.flatMap(({ metadata }) =>
      (metadata?.labels?.[groupLabel] ?? memberGroup) === group ? [metadata?.name ?? ""] : [],
    );
  const checks: Check[] = [];
  for (const trial of trials(clientParameters(experiment))) {
    const send = (name: string, request: ProxiedRequest) =>
      sendProxiedRequest(config, { namespace, kind: "pods", name, port: trial.port }, request);
    checks.push(...(await checkRequest(podsOf(trial.group), trial, send)));
  }
  return checks;
}

/** Sends a request to each member in turn. Members with identical responses are reported in one check. */
export async function checkRequest(
  members: readonly string[],
  trial: Trial,
  send: (pod: string, request: ProxiedRequest) => Promise<ProxiedResponse>,
): Promise<Check[]> {
  const { name, request, meaning } = trial;
  const body = typeof request.body === "function" ? request.body() : request.body;
  const requestText = `${request.method} ${request.path}${body === undefined ? "" : ` ${body}`}`;
  const answers = new Map<string, { readonly answer: MemberResponse; readonly pods: string[] }>();
  for (const pod of members) {
    const { status, body: responseBody } = await send(pod, { ...request, body: body?.toString() });
    const answer: MemberResponse = { kind: "answer", status, body: responseBody.toString() };
    const known = answers.get(`${status} ${answer.body}`);
    if (known === undefined) answers.set(`${status} ${answer.body}`, { answer, pods: [pod] });
    else known.pods.push(pod);
  }
  const judged = [...answers.values()].map(({ answer, pods }) => {
    const text = answer.body.length > maxShownCharacters ? `${answer.body.slice(0, maxShownCharacters)}…` : answer.body;
    const found = `${pods.join(" and ")} ${pods.length === 1 ? "answers" : "answer"} ${requestText} with ${`${answer.status} ${text}`.trimEnd()}`;
    try {
      return { found: `${found}: ${meaning(answer)}`, problem: undefined, isElsewhere: false };
    } catch (error) {
      return { found, problem: messageOf(error), isElsewhere: (request.bearing?.(answer) ?? "final") !== "final" };
    }
  });
  const isServed = judged.some(({ problem }) => problem === undefined);
  const check = { name: `request ${name}`, needed: "a response that matches the experiment" };
  const remedy = `Fix network.${name === "role" ? "" : "operations."}${name}.`;
  return judged.map(({ found, problem, isElsewhere }): Check => {
    if (problem === undefined) return { ...check, status: "ok", found, fix: "" };
    return isServed && isElsewhere
      ? { ...check, status: "ok", found: `${found}: drivers then retry on another member`, fix: "" }
      : { ...check, status: "fail", found, fix: `${problem}. ${remedy}` };
  });
}
