import { expect, test } from "vitest";
import { loadExperiment } from "../../../../schema/load.ts";
import { sampleGraph } from "../../../../stacks/sample.ts";
import { ingressChecks } from "../../../../targets/preflight/ingress-checks.ts";
import { allIngressesPath, ingressIn } from "../../../support/ingresses.ts";
import { connectToStub, type StubCluster } from "../../../support/stubs/stub-cluster.ts";

const { experiment } = await loadExperiment("examples/quorum.yaml", {
  observe: "{prometheus: true, ingress: example.org}",
});
const graph = await sampleGraph(experiment, { target: { ingressClass: "nginx" } });
const host = "prometheus.example.org";
const namespace = "orrery-quorum";

async function problemsOn(cluster: StubCluster, isCopy = false) {
  const checks = await ingressChecks(await connectToStub(cluster), graph, { namespace, isCopy });
  return checks.filter(({ status }) => status !== "ok");
}

test("a host that another namespace serves is refused, except for a study's copy", async () => {
  const items = { ingresses: [ingressIn("other", host)] };
  expect(await problemsOn({ items })).toMatchObject([
    { status: "fail", found: `${host} is served by the Ingress other/web` },
  ]);
  expect(await problemsOn({ items }, true)).toEqual([]);
});

test.each([
  ["has another host", [ingressIn("other", "rpc.example.org")]],
  ["has another path", [ingressIn("other", host, { path: "/api" })]],
  ["has another class", [ingressIn("other", host, { ingressClassName: "internal" })]],
  ["has a host that the network already serves", [ingressIn("other", host), ingressIn(namespace, host)]],
  ["is the original of a kept copy", [ingressIn("other", host), ingressIn(namespace, "a.b.copy.invalid")]],
])("the network may be deployed if the other Ingress %s", async (_, ingresses) => {
  expect(await problemsOn({ items: { ingresses } })).toEqual([]);
});

test("a second Ingress without a host causes only a warning", async () => {
  expect(await problemsOn({ items: { ingresses: [ingressIn("other")] } })).toMatchObject([
    { status: "warn", found: "racecourse has no URL, because an Ingress in other also has no host" },
  ]);
});

test("a user who may list neither Ingresses nor their classes can deploy", async () => {
  const forbidden = [allIngressesPath, "/apis/networking.k8s.io/v1/ingressclasses"];
  expect(await problemsOn({ items: { ingresses: [ingressIn("other", host)] }, forbidden })).toEqual([]);
});

test.each([
  ["nginx", "ingress.k8s.aws/alb", ["warn"]],
  ["nginx", "k8s.io/ingress-nginx", []],
  ["unused", "ingress.k8s.aws/alb", []],
])("the IngressClass %s with the controller %s causes %j", async (name, controller, statuses) => {
  const problems = await problemsOn({ items: { ingressclasses: [{ metadata: { name }, spec: { controller } }] } });
  expect(problems.map(({ status }) => status)).toEqual(statuses);
});
