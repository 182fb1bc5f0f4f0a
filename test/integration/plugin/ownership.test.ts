import { PatchStrategy } from "@kubernetes/client-node";
import * as k8s from "@pulumi/kubernetes";
import { expect, it } from "vitest";
import { conformance, type TestStack, type TestTarget } from "./harness.ts";

/** Takes ownership of labels as another field manager, as kubectl or a controller would. */
async function takeOver(
  target: TestTarget,
  namespace: string,
  name: string,
  labels: Record<string, string>,
): Promise<void> {
  const object = { apiVersion: "v1", kind: "ConfigMap", metadata: { name, namespace, labels } };
  await target.objects.patch(object, undefined, undefined, "somebody-else", true, PatchStrategy.ServerSideApply);
}

function labelled(stack: TestStack, team: string, annotations: Record<string, string> = {}): TestStack {
  return stack.program(({ namespace, opts }) => {
    const metadata = { namespace, name: "shared", labels: { team }, annotations };
    new k8s.core.v1.ConfigMap("map", { metadata, data: { a: "1" } }, opts);
    return {};
  });
}

conformance("ownership: server-side apply, patches", (fixture) => {
  it("reports a conflict with another field manager, and overwrites the field with pulumi.com/patchForce", async () => {
    const stack = await fixture.stack("conflict");
    const target = fixture.target();
    await labelled(stack, "red").run("up");
    await takeOver(target, stack.namespace, "shared", { team: "green" });
    const failure = await labelled(stack, "blue").fails("up");
    expect(failure.text).toMatch(/conflict/i);
    expect(failure.text).toContain("somebody-else");
    const objectRef = { name: "shared", namespace: stack.namespace };
    expect((await target.core.readNamespacedConfigMap(objectRef)).metadata?.labels?.team).toBe("green");
    await labelled(stack, "blue", { "pulumi.com/patchForce": "true" }).run("up");
    expect((await target.core.readNamespacedConfigMap(objectRef)).metadata?.labels?.team).toBe("blue");
    await stack.run("destroy");
  });

  it("preserves fields that other field managers own", async () => {
    const stack = await fixture.stack("coexist");
    const target = fixture.target();
    await labelled(stack, "red").run("up");
    await takeOver(target, stack.namespace, "shared", { theirs: "yes" });
    await labelled(stack, "blue").run("up");
    const live = await target.core.readNamespacedConfigMap({ name: "shared", namespace: stack.namespace });
    expect(live.metadata?.labels).toEqual({ team: "blue", theirs: "yes" });
    await stack.run("destroy");
  });

  it("patches an unmanaged object and removes the patched field on destroy", async () => {
    const stack = await fixture.stack("patch");
    const target = fixture.target();
    const objectRef = { name: "foreign", namespace: stack.namespace };
    await target.core.createNamespacedConfigMap({
      namespace: stack.namespace,
      body: { metadata: { name: "foreign" }, data: { theirs: "1" } },
    });
    stack.program(({ namespace, opts }) => {
      new k8s.core.v1.ConfigMapPatch("patch", { metadata: { namespace, name: "foreign" }, data: { ours: "2" } }, opts);
      return {};
    });
    await stack.run("up");
    expect((await target.core.readNamespacedConfigMap(objectRef)).data).toEqual({ theirs: "1", ours: "2" });
    expect((await stack.run("preview")).changes).toEqual({ same: 3 });
    await stack.run("destroy");
    expect((await target.core.readNamespacedConfigMap(objectRef)).data).toEqual({ theirs: "1" });
  });
});
