import * as k8s from "@pulumi/kubernetes";
import { expect, it } from "vitest";
import { conformance } from "./harness.ts";

conformance("object identity: names, replacements, imports", (fixture) => {
  it("auto-names an unnamed object after its resource and adds the pulumi.com/autonamed annotation", async () => {
    const stack = await fixture.stack("autoname");
    stack.program(({ namespace, opts }) => ({
      metadata: new k8s.core.v1.ConfigMap("auto", { metadata: { namespace }, data: {} }, opts).metadata,
    }));
    const { outputs } = await stack.run("up");
    const metadata = outputs.metadata?.value as { name: string; annotations: Record<string, string> };
    expect(metadata.name).toMatch(/^auto-[0-9a-f]{8}$/);
    expect(metadata.annotations["pulumi.com/autonamed"]).toBe("true");
    expect((await stack.run("preview")).changes).toEqual({ same: 3 });
    await stack.run("destroy");
  });

  it("creates the replacement of an auto-named ConfigMap before it deletes the original", async () => {
    const stack = await fixture.stack("replace");
    const program = (value: string) =>
      stack.program(({ namespace, opts }) => ({
        name: new k8s.core.v1.ConfigMap("map", { metadata: { namespace }, data: { value } }, opts).metadata.name,
      }));
    const first = await program("1").run("up");
    const second = await program("2").run("up");
    expect(second.outputs.name?.value).not.toBe(first.outputs.name?.value);
    const order = second.steps.filter((step) => step.name === "map").map((step) => step.op);
    expect(order.indexOf("create-replacement")).toBeGreaterThanOrEqual(0);
    expect(order.indexOf("create-replacement")).toBeLessThan(order.indexOf("delete-replaced"));
    await stack.run("destroy");
  });

  it("deletes an explicitly named ConfigMap before it creates the replacement", async () => {
    const stack = await fixture.stack("replace-named");
    const program = (value: string) =>
      stack.program(({ namespace, opts }) => {
        new k8s.core.v1.ConfigMap("map", { metadata: { namespace, name: "fixed" }, data: { value } }, opts);
        return {};
      });
    await program("1").run("up");
    const second = await program("2").run("up");
    const order = second.steps.filter((step) => step.name === "map").map((step) => step.op);
    expect(order.indexOf("delete-replaced")).toBeGreaterThanOrEqual(0);
    expect(order.indexOf("delete-replaced")).toBeLessThan(order.indexOf("create-replacement"));
    const live = await fixture.target().core.readNamespacedConfigMap({ name: "fixed", namespace: stack.namespace });
    expect(live.data).toEqual({ value: "2" });
    await stack.run("destroy");
  });

  it("updates a ConfigMap in place with enableConfigMapMutable", async () => {
    const stack = await fixture.stack("mutable");
    stack.settings = { enableConfigMapMutable: true };
    const program = (value: string) =>
      stack.program(({ namespace, opts }) => {
        new k8s.core.v1.ConfigMap("map", { metadata: { namespace }, data: { value } }, opts);
        return {};
      });
    await program("1").run("up");
    expect((await program("2").run("up")).changes).toEqual({ same: 2, update: 1 });
    await stack.run("destroy");
  });

  it("does not update fields that are listed in ignoreChanges", async () => {
    const stack = await fixture.stack("ignore");
    const program = (value: string, label: string) =>
      stack.program(({ namespace, opts }) => {
        const args = { metadata: { namespace, name: "kept", labels: { label } }, data: { value } };
        new k8s.core.v1.ConfigMap("map", args, { ...opts, ignoreChanges: ["data"] });
        return {};
      });
    await program("1", "a").run("up");
    const second = await program("2", "b").run("up");
    expect(second.changes).toEqual({ same: 2, update: 1 });
    const live = await fixture.target().core.readNamespacedConfigMap({ name: "kept", namespace: stack.namespace });
    expect(live.data).toEqual({ value: "1" });
    expect(live.metadata?.labels).toEqual({ label: "b" });
    await stack.run("destroy");
  });

  it("imports one existing object, reads another with get(), and deletes only the imported object on destroy", async () => {
    const stack = await fixture.stack("import");
    const { namespace } = stack;
    for (const name of ["imported", "foreign"]) {
      await fixture
        .target()
        .core.createNamespacedConfigMap({ namespace, body: { metadata: { name }, data: { name } } });
    }
    stack.program(({ opts }) => {
      const metadata = { namespace, name: "imported" };
      const args = { apiVersion: "v1", kind: "ConfigMap", metadata, data: { name: "imported" } } as const;
      new k8s.core.v1.ConfigMap("map", args, { ...opts, import: `${namespace}/imported` });
      return { data: k8s.core.v1.ConfigMap.get("other", `${namespace}/foreign`, opts).data };
    });
    const up = await stack.run("up");
    expect(up.changes).toMatchObject({ import: 1 });
    expect(up.outputs.data?.value).toEqual({ name: "foreign" });
    expect((await stack.run("preview")).changes).not.toHaveProperty("update");
    await stack.run("destroy");
    const remaining = await fixture.target().core.listNamespacedConfigMap({ namespace });
    expect(
      remaining.items.map((configMap) => configMap.metadata?.name).filter((name) => name !== "kube-root-ca.crt"),
    ).toEqual(["foreign"]);
  });
});
