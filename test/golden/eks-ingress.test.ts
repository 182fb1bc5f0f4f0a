import { resolve } from "node:path";
import { expect, test } from "vitest";
import { loadExperiment } from "../../schema/load.ts";
import { sampleGraph } from "../../stacks/sample.ts";
import { ingressClass } from "../../eks/ingress.ts";
import { targetTraits } from "../../targets/registry.ts";
import { goldenGraph, goldenText } from "../support/golden.ts";

test("the Ingresses of evm-stack.yaml on EKS match their golden file", async () => {
  const rpc = "{rpc: {host: rpc.example.org, tls: {secret: rpc-tls}}}";
  const { experiment } = await loadExperiment("examples/evm-stack.yaml", { "network.groups.rpc.ingress": rpc });
  const graph = await sampleGraph(experiment, { target: { ...(await targetTraits("eks")), ingressClass } });
  const exposing = graph.filter(({ name }) => name.includes("-ingress-"));
  await expect(goldenText(goldenGraph(exposing))).toMatchFileSnapshot(resolve("test/golden/eks-ingress.golden.yaml"));
});
