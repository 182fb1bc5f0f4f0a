import { expect, test } from "vitest";
import { ingressObjects } from "../../../targets/ingress.ts";

interface KubernetesObject {
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly annotations?: Readonly<Record<string, string>> };
  readonly spec?: { readonly controller?: string; readonly template?: { readonly spec: Pod } };
  readonly rules?: readonly { readonly resources: readonly string[]; readonly verbs: readonly string[] }[];
}

interface Pod {
  readonly nodeSelector: object;
  readonly tolerations: readonly object[];
  readonly securityContext: object;
  readonly containers: readonly {
    readonly image: string;
    readonly args: readonly string[];
    readonly securityContext: object;
    readonly ports?: readonly object[];
  }[];
}

const nodeSelector = { "ingress-ready": "true" };
const objects = ingressObjects({
  image: "orrery.dev/ingress:1",
  nodeSelector,
}) as unknown as readonly KubernetesObject[];
const objectOfKind = (kind: string): KubernetesObject => {
  const found = objects.filter((object) => object.kind === kind);
  expect(found, kind).toHaveLength(1);
  return found[0] as KubernetesObject;
};

test("the controller serves the IngressClass that Ingress objects from earlier releases refer to", () => {
  const { metadata, spec } = objectOfKind("IngressClass");
  expect([metadata.name, spec?.controller]).toEqual(["caddy", "orrery.dev/ingress"]);
  const [container] = objectOfKind("Deployment").spec?.template?.spec.containers ?? [];
  expect(container?.args).toContain(`--providers.kubernetesingressnginx.controllerclass=${spec?.controller}`);
});

test("the controller runs on the node whose ports kind maps, even if that node is a tainted control plane", () => {
  const pod = objectOfKind("Deployment").spec?.template?.spec;
  expect(pod?.nodeSelector).toMatchObject({ "ingress-ready": "true" });
  expect(pod?.tolerations).toContainEqual({ key: "node-role.kubernetes.io/control-plane", effect: "NoSchedule" });
  expect(pod?.containers.flatMap(({ ports = [] }) => ports)).toMatchObject([{ hostPort: 80 }, { hostPort: 443 }]);
});

test("the controller runs as non-root with dropped capabilities, and has write access only to the status of Ingress objects", () => {
  const pod = objectOfKind("Deployment").spec?.template?.spec;
  expect(pod?.securityContext).toMatchObject({ runAsNonRoot: true, seccompProfile: { type: "RuntimeDefault" } });
  for (const { image, securityContext } of pod?.containers ?? []) {
    expect(image).toBe("orrery.dev/ingress:1");
    expect(securityContext).toMatchObject({ readOnlyRootFilesystem: true, capabilities: { drop: ["ALL"] } });
  }
  const writes = objectOfKind("ClusterRole").rules?.filter(({ verbs }) =>
    verbs.some((verb) => !/get|list|watch/.test(verb)),
  );
  expect(writes?.flatMap(({ resources }) => resources)).toEqual(["ingresses/status"]);
});
