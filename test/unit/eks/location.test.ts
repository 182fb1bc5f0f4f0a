import { mkdir } from "node:fs/promises";
import { dirname } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { expect, onTestFinished, test, vi } from "vitest";
import { parse } from "yaml";
import { eksLocationOf, withoutProfile } from "../../../eks/location.ts";
import { eksProgram } from "../../../eks/target.ts";
import { withClusterAccess } from "../../../engine/network/pulumi/deployed-location.ts";
import { render } from "../../../stacks/render.ts";
import { isSameAccess, requireDeletable } from "../../../targets/stack-location.ts";
import { deployedState, fakeHome } from "../../support/stubs/fake-pulumi.ts";
import { stubCluster, writeKubeconfig } from "../../support/stubs/stub-cluster.ts";

const namespace = { name: "orrery-kv", uid: "1b6a" };
const settings = { images: {}, options: { region: "eu-west-1" } };

/** Creates an Orrery home folder with a kubeconfig for the cluster, and returns the connection. */
async function homeWith(server: string) {
  await fakeHome();
  const { connection } = eksLocationOf(settings);
  await mkdir(dirname(connection.kubeconfig), { recursive: true });
  await writeKubeconfig(connection.kubeconfig, connection.context, server);
  return connection;
}

test("a stack on EKS can be used and destroyed from a different Orrery home folder than the one it was deployed from", async () => {
  const server = await stubCluster({ namespaces: { [namespace.name]: namespace.uid } });
  await homeWith(server);
  vi.spyOn(pulumi.runtime, "invoke").mockReturnValue({ outputs: {} } as never); // Nothing is deployed yet.
  onTestFinished(() => void vi.restoreAllMocks());
  const [provider] = await render(async () => void (await eksProgram.create(settings, [])));
  const access = provider?.inputs as { kubeconfig: string; context: string };

  const other = await homeWith(server);
  expect(isSameAccess(access, other)).toBe(true);
  expect(withClusterAccess(deployedState("kv-eks", namespace, access).deployment, other)).toBeUndefined();
  expect(await requireDeletable({ stack: "kv-eks", namespace, access })).toBe(true);
});

test("removes AWS_PROFILE from the kubeconfig in the state, so that each user's own profile applies", () => {
  const exec = { command: "aws", args: ["eks", "get-token"], env: [{ name: "AWS_PROFILE", value: "mine" }] };
  const text = withoutProfile(JSON.stringify({ users: [{ name: "a", user: { exec } }] }));
  expect(parse(text)).toEqual({ users: [{ name: "a", user: { exec: { command: "aws", args: exec.args } } }] });
});

test("accepts the kubeconfig that the AWS CLI writes without a profile", () => {
  const config = { users: [{ name: "a", user: { exec: { command: "aws" } } }] };
  expect(parse(withoutProfile(JSON.stringify(config)))).toEqual(config);
});
