import type { V1ConfigMap, V1NetworkPolicy } from "@kubernetes/client-node";
import { expect, test } from "vitest";
import { hasPages } from "../../../../components/images.ts";
import { unrequestedParts } from "../../../../schema/network/unrequested-parts.ts";
import { sampleGraph } from "../../../../stacks/sample.ts";
import { targetTraits } from "../../../../targets/registry.ts";
import { experimentWith, rendered } from "../../../support/custom-startup.ts";

const ports = { rpc: 80, admin: 81, discovery: "82/udp" };

/** Returns the names of the Ingresses, and the ports that NetworkPolicies open to other namespaces. */
async function exposure(network: object) {
  const experiment = experimentWith({ ports, ...network });
  const objects = (await sampleGraph(experiment, { target: await targetTraits("local") })).map(({ inputs }) => inputs);
  const ofKind = (wanted: string) => objects.filter(({ kind }) => kind === wanted) as V1NetworkPolicy[];
  const rules = ofKind("NetworkPolicy").flatMap(({ spec }) => spec?.ingress ?? []);
  return {
    needsController: hasPages(experiment),
    ingresses: ofKind("Ingress").map(({ metadata }) => metadata?.name),
    open: rules.filter((rule) => JSON.stringify(rule).includes('"namespaceSelector":{}')).flatMap((rule) => rule.ports),
  };
}

test("nothing is exposed by default", async () => {
  expect(await exposure({})).toEqual({ needsController: false, ingresses: [], open: [] });
});

test("only the named port is opened, also if a further container has it", async () => {
  const containers = { explorer: { ports: { web: 3000 } } };
  expect(await exposure({ containers, ingress: { web: {} } })).toEqual({
    needsController: true,
    ingresses: ["members-web"],
    open: [{ protocol: "TCP", port: 3000 }],
  });
});

test("a run gets the URL of every exposed pod, and its drivers may connect to them", async () => {
  const ingress = { web: { host: "a.test", tls: {} } };
  const { find, objects } = await rendered(
    { groups: { app: { replicas: 2, ports: { web: 3000 }, ingress } } },
    undefined,
    "r",
  );
  const spec = JSON.parse(find<V1ConfigMap>("ConfigMap", "run-r")?.data?.["spec.json"] ?? "");
  const backendOf = (pod: string) => [pod, `http://${pod}.member-app.orrery-x.svc.cluster.local:3000`];
  const backends = Object.fromEntries(["member-app-0", "member-app-1"].map(backendOf));
  expect(spec.exposed).toEqual([{ name: "app-web", host: "a.test", tls: true, backends }]);
  const policies = objects.filter(({ kind }) => kind === "NetworkPolicy") as V1NetworkPolicy[];
  const rules = policies.find(({ metadata }) => metadata?.labels?.["orrery.dev/run-id"] === "r")?.spec?.egress ?? [];
  expect(rules.filter(({ ports }) => ports?.[0]?.port === 3000)).toMatchObject([
    { to: [{ podSelector: { matchLabels: { "orrery.dev/group": "app" } } }] },
  ]);
});

test("a pass names the groups that get no request", () => {
  const web = { ports: { rpc: 80 } };
  const experiment = experimentWith({
    operations: { get: { get: "/", to: "loaded" } },
    groups: {
      plain: web,
      loaded: web,
      probed: { ...web, ready: { get: "/" } },
      exposed: { ...web, ingress: { rpc: {} } },
    },
  });
  expect(unrequestedParts(experiment, {})).toEqual([
    "whether the group plain works: no operation, `chain`, `ready` or `ingress` tests that",
  ]);
});

test.each([
  [{ ingress: { http: {} } }, /ingress\.http: the pods have no TCP port with this name.*rpc, admin/],
  [{ ingress: { discovery: {} } }, /ingress\.discovery: the pods have no TCP port with this name/],
  [{ ingress: { rpc: {}, admin: {} } }, /admin\.host: network\.ingress\.rpc already serves the requests that match no/],
  [{ ingress: { rpc: { host: "a.test" }, admin: { host: "a.test" } } }, /already serves a\.test/],
  [{ ingress: { rpc: { tls: {} } } }, /rpc\.tls: a certificate needs a host/],
  [
    { ingress: { rpc: {} }, groups: { members: { ports: { rpc: 80 }, ingress: { rpc: { host: "a.test" } } } } },
    /is also named members-rpc/,
  ],
])("%j is refused", (network, message) => {
  expect(() => experimentWith({ ports, ...network })).toThrow(message);
});
