import { expect, test } from "vitest";
import { render } from "../../../stacks/render.ts";
import { clusterProvider, inClusterProvider } from "../../../targets/providers.ts";

test.each([
  ["a context", () => clusterProvider("it", "/kubeconfig")],
  ["the program's own cluster", inClusterProvider],
])("the provider of %s creates objects by server-side apply with every plugin version", async (_, create) => {
  const [provider] = await render(() => void create());
  expect(provider?.inputs).toMatchObject({ upsertExistingObjects: "true", enableConfigMapMutable: "true" });
});
