import { readFile } from "node:fs/promises";
import { expect, test } from "vitest";
import type { ClusterTarget } from "../../../components/cluster-target.ts";
import { type Changes, loadExperiment } from "../../../schema/load.ts";
import { systemNames } from "../../../schema/systems/index.ts";
import type { RenderedResource } from "../../../stacks/render.ts";
import { sampleGraph } from "../../../stacks/sample.ts";

interface Rule {
  readonly resources: readonly string[];
  readonly resourceNames?: readonly string[];
  readonly verbs: readonly string[];
}
interface Binding {
  readonly roleRef: { readonly kind: string; readonly name: string };
  readonly subjects: readonly { readonly kind: string; readonly name: string }[];
}

interface Pod {
  readonly automountServiceAccountToken?: boolean;
  readonly serviceAccountName?: string;
}

/** Returns the permissions of each service account in a graph, formatted like the table in docs/reference/access.md. */
function permissionsIn(graph: readonly RenderedResource[]): string[] {
  const ofKind = (kind: string) => graph.filter(({ inputs }) => inputs.kind === kind).map(({ inputs }) => inputs);
  const bindings = [...ofKind("RoleBinding"), ...ofKind("ClusterRoleBinding")] as unknown as Binding[];
  return bindings.flatMap(({ roleRef, subjects }) => {
    const role = ofKind(roleRef.kind).find(({ metadata }) => (metadata as { name: string }).name === roleRef.name);
    if (role === undefined) throw new Error(`no ${roleRef.kind} ${roleRef.name}`);
    const scope = roleRef.kind === "Role" ? "its namespace" : "the cluster";
    return (role.rules as Rule[]).flatMap(({ resources, resourceNames, verbs }) => {
      const resourceText = `${resources.join(", ")}${resourceNames === undefined ? "" : ", by name"}`;
      return subjects.map(({ kind, name }) => `${kind} ${name} | ${scope} | ${resourceText} | ${verbs.join(", ")}`);
    });
  });
}

test("service accounts have exactly the permissions that docs/reference/access.md lists", async () => {
  const graphOf = async (file: string, changes: Changes, target: Partial<ClusterTarget> = {}) =>
    await sampleGraph((await loadExperiment(`examples/${file}`, changes)).experiment, { run: "sample", target });
  const graphs = [
    ...[...systemNames(), "custom-upgrade", "geth-hard-fork", "kv-observed"].map(
      (name) => () => graphOf(`${name}.yaml`, {}),
    ),
    () => graphOf("kv.yaml", { faults: "[{at: 5s, kind: wipe, target: {role: follower}}]", "observe.logs": "true" }),
    () => graphOf("kv.yaml", { faults: "[{at: 5s, kind: kill, target: {zone: a}}]" }),
    () => graphOf("kv.yaml", { prepareFor: "[rolling-restart, evict]" }),
    () => graphOf("custom.yaml", { "network.setup": "{command: [init], startsIn: 30s}" }),
    () => graphOf("kv-partition.yaml", {}, { networkFaults: "chaos-mesh" }),
  ];
  const found = new Set<string>();
  for (const render of graphs) {
    const graph = await render();
    for (const permission of permissionsIn(graph)) found.add(permission);
    const specs = graph.map(({ inputs }) => inputs.spec as { readonly template?: { readonly spec?: Pod } } | undefined);
    const pods = specs.flatMap((spec) => spec?.template?.spec ?? []);
    const withAccount = pods.filter((pod) => pod.automountServiceAccountToken !== false);
    for (const pod of withAccount) expect(["conductor", "prometheus"]).toContain(pod.serviceAccountName);
  }
  const page = await readFile("docs/reference/access.md", "utf8");
  const rows = [...page.matchAll(/^\| (conductor|prometheus|setup) \| (.*) \| .* \|$/gm)];
  expect([...found].sort()).toEqual(rows.map(([, account, rest]) => `ServiceAccount ${account} | ${rest}`).sort());
});
