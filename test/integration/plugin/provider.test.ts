import { readFileSync } from "node:fs";
import * as k8s from "@pulumi/kubernetes";
import { secret } from "@pulumi/pulumi";
import { expect, it } from "vitest";
import { parse, stringify } from "yaml";
import { conformance, type TestStack } from "./harness.ts";

function singleConfigMap(stack: TestStack): TestStack {
  return stack.program(({ namespace, opts }) => {
    new k8s.core.v1.ConfigMap("map", { metadata: { namespace }, data: { a: "1" } }, opts);
    return {};
  });
}

/** Returns a copy of the kubeconfig that points to a closed port. */
function unreachable(kubeconfig: string): string {
  const config = parse(readFileSync(kubeconfig, "utf8")) as { clusters: { cluster: { server: string } }[] };
  for (const entry of config.clusters) entry.cluster.server = "https://127.0.0.1:9";
  return stringify(config);
}

conformance("provider: secrets, outages, restarts", (fixture) => {
  it("never stores or prints secrets in plain text, and marks outputs that contain them as secret", async () => {
    const stack = await fixture.stack("secret");
    const plain = "correct-horse-battery";
    stack.program(({ namespace, opts }) => {
      const first = new k8s.core.v1.Secret("first", { metadata: { namespace }, stringData: { plain } }, opts);
      new k8s.core.v1.ConfigMap(
        "second",
        { metadata: { namespace }, data: { hidden: secret(plain), open: "visible" } },
        opts,
      );
      return { data: first.data };
    });
    const up = await stack.run("up");
    expect(up.outputs.data).toEqual({ value: { plain: Buffer.from(plain).toString("base64") }, secret: true });
    const state = stack.stateText();
    expect(state).not.toContain(plain);
    expect(state).not.toContain(Buffer.from(plain).toString("base64"));
    expect(state).toContain("visible");
    expect(up.text).not.toContain(plain);
    expect((await stack.run("preview")).changes).toEqual({ same: 4 });
    await stack.run("refresh");
    expect(stack.stateText()).not.toContain(plain);
    await stack.run("destroy");
  });

  it("with an unreachable cluster, preview works, up fails, and destroy requires PULUMI_K8S_DELETE_UNREACHABLE", async () => {
    const stack = await fixture.stack("outage");
    await singleConfigMap(stack).run("up");
    const identity = { clusterIdentifier: "same-cluster" };
    stack.settings = identity;
    await singleConfigMap(stack).run("up");
    const kubeconfig = unreachable(fixture.target().kubeconfig);
    stack.settings = { ...identity, kubeconfig };
    const preview = await singleConfigMap(stack).run("preview");
    expect(preview.changes).toMatchObject({ same: 2, update: 1 });
    stack.program(({ namespace, opts }) => {
      new k8s.core.v1.ConfigMap("new", { metadata: { namespace } }, opts);
      return {};
    });
    const failure = await stack.fails("up");
    expect(failure.text).toContain("configured Kubernetes cluster is unreachable");
    const destroyFailure = await singleConfigMap(stack).fails("destroy");
    expect(destroyFailure.text).toContain("PULUMI_K8S_DELETE_UNREACHABLE");
    expect(await stack.resource("map")).toBeDefined();
    stack.environment({ PULUMI_K8S_DELETE_UNREACHABLE: "true" });
    expect((await stack.run("destroy")).changes).toMatchObject({ delete: 3 });
  });

  it("finds no changes in a deployed stack after the plugin restarts", async () => {
    const stack = singleConfigMap(await fixture.stack("restart"));
    await stack.run("up");
    const before = await stack.resource("map");
    expect((await stack.run("refresh")).changes).toEqual({ same: 3 });
    expect((await stack.run("up")).changes).toEqual({ same: 3 });
    const after = await stack.resource("map");
    expect(after?.id).toBe(before?.id);
    expect(after?.outputs.__fieldManager).toBe(before?.outputs.__fieldManager);
    await stack.run("destroy");
  });

  it("creates a custom resource whose CRD is created in the same update", async () => {
    const stack = await fixture.stack("custom");
    const group = `t${process.pid}.conformance.orrery.dev`;
    stack.program(({ namespace, opts }) => {
      const spec = { type: "object", "x-kubernetes-preserve-unknown-fields": true };
      const schema = { openAPIV3Schema: { type: "object", properties: { spec } } };
      const names = { kind: "Probe", plural: "probes", singular: "probe" };
      const versions = [{ name: "v1", served: true, storage: true, schema }];
      new k8s.apiextensions.v1.CustomResourceDefinition(
        "definition",
        { metadata: { name: `probes.${group}` }, spec: { group, scope: "Namespaced", names, versions } },
        opts,
      );
      const custom = {
        apiVersion: `${group}/v1`,
        kind: "Probe",
        metadata: { namespace },
        spec: { depth: 1.5, count: 3 },
      };
      new k8s.apiextensions.CustomResource("probe", custom, opts);
      return {};
    });
    await stack.run("up");
    expect((await stack.run("refresh")).changes).toEqual({ same: 4 });
    expect((await stack.run("preview")).changes).toEqual({ same: 4 });
    await stack.run("destroy");
  });
});
