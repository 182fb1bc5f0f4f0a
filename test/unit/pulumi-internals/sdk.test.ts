/** Each test fails if a new version of Pulumi's SDK changes one of the private details that Orrery uses. */
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { expect, onTestFinished, test, vi } from "vitest";
import { inheritFromParent } from "../../../pulumi-internals/inherited-options.ts";
import { inspectOutput, knownValue, providerSetting, unknownOutput } from "../../../pulumi-internals/outputs.ts";
import { isMocked, registerHook, withLocalStorage } from "../../../pulumi-internals/runtime.ts";
import { isSecret } from "../../../pulumi-internals/state-fields.ts";
import { pendingValue, withoutOutputs } from "../../../schema/files/pending-values.ts";
import { render, renderWith } from "../../../stacks/render.ts";

test("an output reveals its value, whether it is known, and the resources that it depends on", async () => {
  await render(async () => {
    const resource = new pulumi.ComponentResource("test:index:Part", "part");
    const { isKnown, value, dependencies } = await inspectOutput(resource.urn);
    expect([isKnown, value, [...dependencies]]).toEqual([true, expect.stringMatching(/::part$/), [resource]]);
    expect(await inspectOutput(unknownOutput())).toMatchObject({ isKnown: false, value: undefined });
    expect(await knownValue([pulumi.output(1)])).toEqual([1]);
    expect(await knownValue([1, unknownOutput()])).toBeUndefined();
  });
});

test("an output can be recognized without the SDK", () => {
  expect(withoutOutputs({ image: pulumi.output("a") })).toEqual({ image: pendingValue });
});

test("a preview distinguishes the given, absent and pending settings of a provider", async () => {
  await render(async () => {
    const provider = new k8s.Provider("cluster", { context: "one", kubeconfig: unknownOutput<string>() });
    const setting = (name: string) => inspectOutput(providerSetting(provider, name));
    expect(await setting("context")).toMatchObject({ isKnown: true, value: "one" });
    expect(await setting("cluster")).toMatchObject({ isKnown: true, value: undefined });
    expect(await setting("kubeconfig")).toMatchObject({ isKnown: false });
  });
});

test("children inherit options that were moved into their parent, unlike their siblings", async () => {
  const providers: Record<string, string | undefined> = {};
  const transformed: string[] = [];
  const record = (by: string) => [({ name }: { name: string }) => void transformed.push(`${name} by ${by}`)];
  const build = async () => {
    const parent = new pulumi.ComponentResource("test:index:Part", "part", {}, { transformations: record("parent") });
    const provider = new k8s.Provider("cluster", {});
    const opts = inheritFromParent({ parent, provider, transformations: record("options") });
    const child = new k8s.core.v1.ConfigMap("child", {}, { parent: opts.parent });
    new k8s.core.v1.ConfigMap("with-options", {}, opts);
    new k8s.core.v1.ConfigMap("sibling", {}, { parent });
    expect(await knownValue(child.urn)).toMatch(/::test:index:Part\$kubernetes:core\/v1:ConfigMap::child$/);
    expect([...Object(parent).__childResources]).toHaveLength(3);
  };
  await renderWith(build, {
    stack: "test",
    isPreview: false,
    resource: ({ name, provider }) => {
      providers[name] = provider?.split("::").at(-2);
      return {};
    },
  });
  expect(providers).toEqual({ child: "cluster", "with-options": "cluster", sibling: undefined });
  expect(transformed).toEqual([
    "part by parent",
    "child by options",
    "child by parent",
    "with-options by options",
    "with-options by parent",
    "sibling by parent",
  ]);
});

test("concurrent programs have their own runtime state", async () => {
  const program = (value: string) =>
    withLocalStorage(async () => {
      pulumi.runtime.setConfig("test:key", value);
      await Promise.resolve();
      return pulumi.runtime.getConfig("test:key");
    });
  expect(await Promise.all([program("a"), program("b")])).toEqual(["a", "b"]);
});

test("mocks are detected", async () => {
  expect(withLocalStorage(isMocked)).toBe(false);
  await render(() => expect(isMocked()).toBe(true));
});

test("a program keeps its connection to the engine while it renders another one", async () => {
  pulumi.runtime.resetOptions("outer", "dev", -1, "", "127.0.0.1:9", false, "organization");
  onTestFinished(() => pulumi.runtime.resetOptions("project", "stack", -1, "", "", false, ""));
  vi.stubEnv("PULUMI_NODEJS_ENGINE", "127.0.0.1:9");
  onTestFinished(() => void vi.unstubAllEnvs());
  const rendering = Promise.withResolvers<void>();
  const checked = Promise.withResolvers<void>();
  const rendered = render(async () => {
    await pulumi.log.warn("the real program logs this itself");
    rendering.resolve();
    await checked.promise;
  });
  await rendering.promise;
  const monitor = pulumi.runtime.getMonitor();
  expect([isMocked(), pulumi.getProject()]).toEqual([false, "outer"]);
  checked.resolve();
  await rendered;
  expect(pulumi.runtime.getMonitor()).toBe(monitor);
});

test("an engine without hooks is detected", async () => {
  expect(await withLocalStorage(() => registerHook("hook", () => undefined))).toBeUndefined();
});

test("a serialized secret has the known signature", async () => {
  let inputs: Record<string, unknown> = {};
  await renderWith(() => void new k8s.core.v1.ConfigMap("map", { data: pulumi.secret({ key: "a" }) }), {
    stack: "test",
    isPreview: false,
    resource: (args) => {
      inputs = args.inputs;
      return {};
    },
  });
  expect(isSecret(inputs.data)).toBe(true);
  expect(isSecret(inputs.kind)).toBe(false);
});
