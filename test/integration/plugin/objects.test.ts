import * as k8s from "@pulumi/kubernetes";
import { expect, it } from "vitest";
import { conformance } from "./harness.ts";

conformance("objects: create, update, delete", (fixture) => {
  it("creates the objects that the preview listed, and the next preview shows no changes", async () => {
    const stack = await fixture.stack("create");
    stack.program(({ namespace, opts }) => {
      const map = new k8s.core.v1.ConfigMap("settings", { metadata: { namespace }, data: { a: "1" } }, opts);
      new k8s.core.v1.ServiceAccount("account", { metadata: { namespace } }, opts);
      return { name: map.metadata.name };
    });
    const preview = await stack.run("preview");
    expect(preview.changes).toEqual({ create: 4 });
    const up = await stack.run("up");
    expect(up.changes).toEqual({ create: 4 });
    expect((await stack.run("preview")).changes).toEqual({ same: 4 });
    const stored = await stack.resource("settings");
    expect(stored?.id).toBe(`${stack.namespace}/${up.outputs.name?.value}`);
    expect(stored?.outputs).toMatchObject({
      __initialApiVersion: "v1",
      __fieldManager: expect.stringMatching(/^pulumi-kubernetes-[0-9a-f]{8}$/),
      __inputs: { data: { a: "1" } },
      data: { a: "1" },
    });
    expect((await stack.run("destroy")).changes).toEqual({ delete: 4 });
  });

  it("updates an object in place and removes the fields that the program no longer sets", async () => {
    const stack = await fixture.stack("update");
    const program = (labels: Record<string, string>, port: number) =>
      stack.program(({ namespace, opts }) => {
        const spec = { clusterIP: "None", selector: { app: "none" }, ports: [{ port, name: "main" }] };
        new k8s.core.v1.Service("service", { metadata: { namespace, name: "service", labels }, spec }, opts);
        return {};
      });
    await program({ first: "1", second: "2" }, 80).run("up");
    const changed = await program({ first: "one" }, 81).run("up");
    expect(changed.changes).toEqual({ same: 2, update: 1 });
    const live = await fixture.target().core.readNamespacedService({ name: "service", namespace: stack.namespace });
    expect(live.metadata?.labels).toEqual({ first: "one" });
    expect(live.spec?.ports?.map((servicePort) => servicePort.port)).toEqual([81]);
    expect((await stack.run("preview")).changes).toEqual({ same: 3 });
    await stack.run("destroy");
  });

  it("deletes a Deployment in the foreground, so no pods remain after destroy", async () => {
    const stack = await fixture.stack("foreground");
    const { image } = fixture.target();
    stack.program(({ namespace, opts }) => {
      const labels = { app: "leftovers" };
      const containers = [
        { name: "main", image, command: ["sh", "-c", "trap 'exit 0' TERM; while :; do sleep 1; done"] },
      ];
      const spec = {
        replicas: 2,
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: { containers } },
      };
      new k8s.apps.v1.Deployment("app", { metadata: { namespace }, spec }, opts);
      return {};
    });
    await stack.run("up");
    await stack.run("destroy");
    const pods = await fixture.target().core.listNamespacedPod({ namespace: stack.namespace });
    expect(pods.items).toEqual([]);
  });
});
