import { resolve } from "node:path";
import { expect, test } from "vitest";
import { clusterGraph } from "../../ci/cluster-stack.ts";
import { goldenGraph, goldenText } from "../support/golden.ts";

test("the stack that creates an EKS cluster matches its golden file", async () => {
  const recorded = goldenText(goldenGraph(await clusterGraph()));
  await expect(recorded).toMatchFileSnapshot(resolve("test/golden/cluster-eks.yaml"));
});
