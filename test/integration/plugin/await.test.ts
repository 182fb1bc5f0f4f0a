import * as k8s from "@pulumi/kubernetes";
import type { CustomResourceOptions } from "@pulumi/pulumi";
import { expect, it } from "vitest";
import { awaitedRollout } from "../../../components/kubernetes/await.ts";
import { isReady } from "../../../engine/network/cluster/pods.ts";
import { conformance, type TestStack, type TestTarget } from "./harness.ts";

const idleCommand = ["sh", "-c", "trap 'exit 0' TERM; while :; do sleep 1; done"];

interface Workload {
  readonly image?: string;
  readonly command?: readonly string[];
  readonly neverReady?: boolean;
  readonly annotations?: Readonly<Record<string, string>>;
  readonly timeout?: string;
  readonly replicas?: number;
}

function podSpec(target: TestTarget, workload: Workload): k8s.types.input.core.v1.PodSpec {
  const probe =
    workload.neverReady === true ? { readinessProbe: { exec: { command: ["false"] }, periodSeconds: 1 } } : {};
  const command = [...(workload.command ?? idleCommand)];
  return { containers: [{ name: "main", image: workload.image ?? target.image, command, ...probe }] };
}

function deployment(stack: TestStack, target: TestTarget, workload: Workload): TestStack {
  return stack.program(({ namespace, opts }) => {
    const labels = { app: "awaited" };
    const options: CustomResourceOptions = {
      ...opts,
      ...(workload.timeout === undefined
        ? {}
        : { customTimeouts: { create: workload.timeout, update: workload.timeout } }),
    };
    const metadata = { namespace, name: "awaited", annotations: { ...workload.annotations } };
    const template = { metadata: { labels }, spec: podSpec(target, workload) };
    const spec = { replicas: workload.replicas ?? 1, selector: { matchLabels: labels }, template };
    new k8s.apps.v1.Deployment("app", { metadata, spec }, options);
    return {};
  });
}

conformance("await: readiness, failures, annotations", (fixture) => {
  it("waits until a StatefulSet, its Services and a Job are ready", async () => {
    const stack = await fixture.stack("ready");
    const target = fixture.target();
    stack.program(({ namespace, opts }) => {
      const labels = { app: "set" };
      const ports = [{ port: 80 }];
      const headless = { clusterIP: "None", selector: labels, publishNotReadyAddresses: true, ports };
      new k8s.core.v1.Service("headless", { metadata: { namespace, name: "set" }, spec: headless }, opts);
      new k8s.core.v1.Service(
        "service",
        { metadata: { namespace, name: "front" }, spec: { selector: labels, ports } },
        opts,
      );
      const template = { metadata: { labels }, spec: podSpec(target, {}) };
      const selector = { matchLabels: labels };
      const spec = { serviceName: "set", replicas: 3, podManagementPolicy: "Parallel", selector, template };
      const set = new k8s.apps.v1.StatefulSet("set", { metadata: { namespace, name: "set" }, spec }, opts);
      const jobPodSpec = { ...podSpec(target, { command: ["sh", "-c", "exit 0"] }), restartPolicy: "Never" };
      const job = new k8s.batch.v1.Job(
        "job",
        { metadata: { namespace }, spec: { template: { spec: jobPodSpec } } },
        opts,
      );
      return { ready: set.status.readyReplicas, succeeded: job.status.succeeded };
    });
    const up = await stack.run("up");
    expect(up.outputs.ready?.value).toBe(3);
    expect(up.outputs.succeeded?.value).toBe(1);
    expect((await stack.run("refresh")).changes).toEqual({ same: 6 });
    expect((await stack.run("preview")).changes).toEqual({ same: 6 });
    await stack.run("destroy");
  });

  it("finishes a StatefulSet update only when every pod has the new version and is ready", async () => {
    const stack = await fixture.stack("rollout");
    const target = fixture.target();
    const deploy = (version: string) =>
      stack
        .program(({ namespace, opts }) => {
          const labels = { app: "set" };
          const env = [{ name: "VERSION", value: version }];
          const containers = [{ name: "main", image: target.image, command: [...idleCommand], env }];
          const template = { metadata: { labels }, spec: { containers } };
          const spec = { serviceName: "set", replicas: 3, selector: { matchLabels: labels }, template };
          const metadata = { namespace, name: "set", annotations: awaitedRollout };
          new k8s.apps.v1.StatefulSet("set", { metadata, spec }, opts);
          return {};
        })
        .run("up");
    await deploy("one");
    await deploy("two");
    const { items } = await target.core.listNamespacedPod({ namespace: stack.namespace });
    const pods = items.map((pod) => [pod.spec?.containers[0]?.env?.[0]?.value, isReady(pod)]);
    expect(pods).toEqual(Array.from({ length: 3 }, () => ["two", true]));
    await stack.run("destroy");
  });

  it("keeps a Deployment that never becomes ready in the state, and updates it after its image is fixed", async () => {
    const stack = await fixture.stack("image");
    const target = fixture.target();
    const failure = await deployment(stack, target, { image: "registry.invalid/missing:1", timeout: "10s" }).fails(
      "up",
    );
    expect(failure.text).toContain("failed to fully initialize or become live");
    const stored = await stack.resource("app");
    expect(stored?.id).toBe(`${stack.namespace}/awaited`);
    expect(stored?.initErrors?.length).toBeGreaterThan(0);
    const fixed = await deployment(stack, target, {}).run("up");
    expect(fixed.changes).toMatchObject({ update: 1 });
    expect((await stack.resource("app"))?.initErrors ?? []).toEqual([]);
    expect((await stack.run("preview")).changes).toEqual({ same: 3 });
    await stack.run("destroy");
  });

  it("keeps the successfully created resources when another resource in the update fails", async () => {
    const stack = await fixture.stack("partial");
    const target = fixture.target();
    const program = (names: readonly string[], neverReady: boolean) =>
      stack.program(({ namespace, opts }) => {
        for (const name of names) new k8s.core.v1.ConfigMap(name, { metadata: { namespace }, data: { name } }, opts);
        const spec = podSpec(target, { neverReady });
        const timeouts = { customTimeouts: { create: "5s", update: "5s" } };
        if (neverReady) new k8s.core.v1.Pod("pod", { metadata: { namespace }, spec }, { ...opts, ...timeouts });
        return {};
      });
    const failure = await program(["one", "two"], true).fails("up");
    expect(failure.text).toContain("timed out");
    for (const name of ["one", "two", "pod"]) expect(await stack.resource(name)).toBeDefined();
    expect((await program(["one", "two"], false).run("up")).changes).toEqual({ same: 4, delete: 1 });
    await stack.run("destroy");
  });

  it("fails the update with the Job's failure reason when a Job fails", async () => {
    const stack = await fixture.stack("job");
    const target = fixture.target();
    stack.program(({ namespace, opts }) => {
      const spec = {
        ...podSpec(target, { command: ["false"] }),
        restartPolicy: "Never",
      };
      const args = { metadata: { namespace, name: "failing" }, spec: { backoffLimit: 0, template: { spec } } };
      new k8s.batch.v1.Job("job", args, opts);
      return {};
    });
    const failure = await stack.fails("up");
    expect(failure.text).toContain("BackoffLimitExceeded");
    await stack.run("destroy");
  });

  it("replaces a failed Job on the next update, after the cause of the failure is fixed", async () => {
    const target = fixture.target();
    const stack = await fixture.stack("mended");
    stack.program(({ namespace, opts }) => {
      const command = ["sh", "-c", "test -e /cause/mended"];
      const volumeMounts = [{ name: "cause", mountPath: "/cause" }];
      const containers = [{ name: "main", image: target.image, command, volumeMounts }];
      const volumes = [{ name: "cause", configMap: { name: "cause" } }];
      const template = { spec: { restartPolicy: "Never", containers, volumes } };
      const annotations = { "pulumi.com/replaceUnready": "true" };
      const metadata = { namespace, name: "job", annotations };
      new k8s.batch.v1.Job("job", { metadata, spec: { backoffLimit: 0, template } }, opts);
      return {};
    });
    const objectRef = { name: "cause", namespace: stack.namespace };
    await target.core.createNamespacedConfigMap({ ...objectRef, body: { metadata: objectRef } });
    await stack.fails("up");
    await target.core.replaceNamespacedConfigMap({
      ...objectRef,
      body: { metadata: objectRef, data: { mended: "yes" } },
    });
    expect((await stack.run("up")).changes).toEqual({ same: 2, replace: 1 });
    expect((await stack.run("preview")).changes).toEqual({ same: 3 });
    await stack.run("destroy");
  });

  it("does not wait for an object with the pulumi.com/skipAwait annotation", async () => {
    const stack = await fixture.stack("skip");
    const annotations = { "pulumi.com/skipAwait": "true" };
    const up = await deployment(stack, fixture.target(), { neverReady: true, annotations }).run("up");
    expect(up.changes).toEqual({ create: 3 });
    await stack.run("destroy");
  });

  it("stops waiting when the update is canceled, and keeps the created object in the state", async () => {
    const stack = await fixture.stack("cancel");
    const target = fixture.target();
    const cancel = new AbortController();
    const failure = await deployment(stack, target, { neverReady: true }).fails("up", {
      signal: cancel.signal,
      onText: (text) => {
        if (text.includes("Pods available")) cancel.abort();
      },
    });
    expect(failure.text).toContain('Resource operation was cancelled for "awaited"');
    expect((await stack.resource("app"))?.id).toBe(`${stack.namespace}/awaited`);
    await stack.run("destroy");
    expect((await target.core.listNamespacedPod({ namespace: stack.namespace })).items).toEqual([]);
  });
});
