import * as k8s from "@pulumi/kubernetes";
import { expect, it } from "vitest";
import { conformance, type TestStack } from "./harness.ts";

function service(stack: TestStack): TestStack {
  return stack.program(({ namespace, opts }) => {
    const metadata = { namespace, name: "drifting", labels: { role: "main" } };
    const spec = { clusterIP: "None", selector: { app: "none" }, ports: [{ port: 80, name: "main" }] };
    new k8s.core.v1.Service("service", { metadata, spec }, opts);
    return {};
  });
}

conformance("drift: refresh, repair, recreate", (fixture) => {
  it("detects drift on refresh and corrects it on the next update", async () => {
    const stack = service(await fixture.stack("drift"));
    const { core } = fixture.target();
    const objectRef = { name: "drifting", namespace: stack.namespace };
    await stack.run("up");
    const live = await core.readNamespacedService(objectRef);
    delete live.metadata?.labels?.role;
    await core.replaceNamespacedService({ ...objectRef, body: live });
    expect((await stack.run("preview")).changes).toEqual({ same: 3 });
    expect((await stack.run("refresh")).changes).toMatchObject({ update: 1 });
    expect((await stack.run("preview")).changes).toEqual({ same: 2, update: 1 });
    expect((await stack.run("up")).changes).toEqual({ same: 2, update: 1 });
    expect((await core.readNamespacedService(objectRef)).metadata?.labels).toEqual({ role: "main" });
    await stack.run("destroy");
  });

  it("recreates an object that was deleted outside Pulumi", async () => {
    const stack = service(await fixture.stack("gone"));
    await stack.run("up");
    await fixture.target().core.deleteNamespacedService({ name: "drifting", namespace: stack.namespace });
    expect((await stack.run("refresh")).changes).toMatchObject({ delete: 1 });
    expect((await stack.run("up")).changes).toMatchObject({ create: 1 });
    await fixture.target().core.readNamespacedService({ name: "drifting", namespace: stack.namespace });
    await stack.run("destroy");
  });

  it("destroys a stack without error when an object is already deleted", async () => {
    const stack = service(await fixture.stack("gone-twice"));
    await stack.run("up");
    await fixture.target().core.deleteNamespacedService({ name: "drifting", namespace: stack.namespace });
    expect((await stack.run("destroy")).changes).toEqual({ delete: 3 });
  });
});
