import { setImmediate as nextTurn } from "node:timers/promises";
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { expect, test } from "vitest";
import { render } from "../../../stacks/render.ts";

const renderConfigMap = (value: () => string) =>
  render(async () => {
    await nextTurn();
    new k8s.core.v1.ConfigMap("map", { data: { value: pulumi.output("").apply(value) } });
  });

test("concurrent programs keep their own resources and their own errors", async () => {
  const fail = (): never => {
    throw new Error("too large");
  };
  expect(await Promise.allSettled([() => "a", fail, () => "b"].map(renderConfigMap))).toMatchObject([
    { value: [{ inputs: { data: { value: "a" } } }] },
    { reason: { message: expect.stringContaining("too large") } },
    { value: [{ inputs: { data: { value: "b" } } }] },
  ]);
});
