import { beforeAll, describe, expect, test } from "vitest";
import { loadExperiment } from "../../../schema/load.ts";
import type { RenderedResource } from "../../../stacks/render.ts";
import { sampleGraph } from "../../../stacks/sample.ts";
import { examples } from "../../support/examples.ts";

interface Container {
  readonly name: string;
  readonly securityContext: object;
  readonly env?: readonly { readonly name: string; readonly value?: string }[];
  readonly resources: { readonly requests: object; readonly limits: object };
}
interface PodSpec {
  readonly securityContext: object;
  readonly initContainers?: readonly Container[];
  readonly containers: readonly Container[];
}

describe.each(examples)("%s", (file) => {
  let graph: readonly RenderedResource[];
  beforeAll(async () => {
    graph = await sampleGraph((await loadExperiment(`examples/${file}`)).experiment, { run: "sample" });
  });

  test("stores keys only in Secrets whose data is marked as secret in Pulumi", () => {
    const secrets = graph.filter(({ type }) => type === "kubernetes:core/v1:Secret");
    const keys = secrets.flatMap((secret) => {
      expect(secret.secrets, secret.name).toEqual(["stringData"]);
      return Object.values(secret.inputs.stringData as Record<string, string>).filter((value) => value.length >= 32);
    });
    const rest = JSON.stringify(graph.filter((resource) => !secrets.includes(resource)));
    expect(keys.length).toBeGreaterThanOrEqual(2);
    for (const key of [...keys, "5e".repeat(32)]) expect(rest).not.toContain(key);
  });

  test("meets the restricted Pod Security Standard, limits all containers and has no secrets in plain variables", () => {
    const pods = graph.flatMap(({ name, inputs }) => {
      const { template } = (inputs.spec ?? {}) as { readonly template?: { readonly spec: PodSpec } };
      // The link agents are exempt because they need extra privileges.
      return template === undefined || name === "link-agents" ? [] : [template.spec];
    });
    expect(pods.length).toBeGreaterThanOrEqual(3);
    for (const { securityContext, initContainers = [], containers } of pods) {
      expect(securityContext).toMatchObject({ runAsNonRoot: true, seccompProfile: { type: "RuntimeDefault" } });
      for (const { name, securityContext, env = [], resources } of [...initContainers, ...containers]) {
        expect(securityContext, name).toMatchObject({
          allowPrivilegeEscalation: false,
          readOnlyRootFilesystem: true,
          capabilities: { drop: ["ALL"] },
        });
        expect(Object.keys(resources.limits), name).toEqual(["cpu", "memory"]);
        expect(Object.keys(resources.requests), name).toEqual(["cpu", "memory"]);
        const plain = env.filter((variable) => variable.value !== undefined).map((variable) => variable.name);
        expect(
          plain.filter((variable) => /KEY|SECRET|TOKEN|PASSWORD/.test(variable) && !/_FILE$/.test(variable)),
        ).toEqual([]);
      }
    }
  });
});
