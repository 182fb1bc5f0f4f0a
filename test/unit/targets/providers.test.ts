import { expect, test } from "vitest";
import { render } from "../../../stacks/render.ts";
import { clusterProvider, inClusterProvider } from "../../../targets/providers.ts";

test.each([
  ["a kubeconfig context", () => clusterProvider("it", "/kubeconfig")],
  ["in-cluster access", inClusterProvider],
])(
  "the provider for %s enables server-side apply explicitly, so that all plugin versions behave the same",
  async (_, create) => {
    const [provider] = await render(() => void create());
    expect(provider?.inputs).toMatchObject({ upsertExistingObjects: "true", enableConfigMapMutable: "true" });
  },
);
