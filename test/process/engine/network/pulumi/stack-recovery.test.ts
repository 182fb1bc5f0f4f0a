import { spawnSync } from "node:child_process";
import { mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { hostname, tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { z } from "zod";
import { lockHolders, parseLockHolders, runningHolders } from "../../../../../engine/network/pulumi/stack-locks.ts";
import {
  namespaceIn,
  namespacesToDelete,
  outputsIn,
  recoverState,
  terminatingObjects,
  withFieldManagers,
} from "../../../../../engine/network/pulumi/stack-recovery.ts";

const lockError = (...holders: readonly [host: string, pid: number][]) =>
  [
    `error: the stack is currently locked by ${holders.length} lock(s). Either wait for the other process(es) to end or`,
    "delete the lock file with `pulumi cancel`.",
    ...holders.map(([host, pid]) => `  file:///state/.pulumi/locks/a.json: created by me@${host} (pid ${pid}) at now`),
  ].join("\n");

describe("stack locks", () => {
  const exitedPid = spawnSync(process.execPath, ["--version"]).pid;

  test("count as released if the process that took them has exited", () => {
    expect(runningHolders(parseLockHolders(lockError([hostname(), exitedPid])))).toEqual([]);
  });
  test("count as held if the process that took them is still running or is on another machine", () => {
    const holders = parseLockHolders(
      lockError([hostname(), process.pid], ["elsewhere", exitedPid], [hostname(), exitedPid]),
    );
    expect(runningHolders(holders)).toEqual([
      `process ${process.pid} on ${hostname()}`,
      `process ${exitedPid} on elsewhere`,
    ]);
  });
  test("have no known holders if the error message names no process", () => {
    expect(parseLockHolders("error: [409] Conflict: Another update is currently in progress.")).toEqual([]);
  });
  test("are read directly from a file backend, and are unknown for other backends", async () => {
    const state = await mkdtemp(join(tmpdir(), "orrery-locks-"));
    const lock = (stack: string) => join(state, ".pulumi/locks/organization/orrery", stack);
    expect(await lockHolders(`file://${state}`, "kv-local")).toEqual([]);
    for (const stack of ["kv-local", "kv-local-2"]) {
      await mkdir(lock(stack), { recursive: true });
      const content = { pid: process.pid, username: "me", hostname: hostname(), timestamp: "2026-01-01T00:00:00Z" };
      await writeFile(join(lock(stack), "8ed963.json"), JSON.stringify(content));
    }
    expect(await lockHolders(`file://${state}`, "kv-local")).toEqual([{ host: hostname(), pid: process.pid }]);
    expect(await lockHolders("s3://states", "kv-local")).toBeUndefined();
    await rm(state, { recursive: true });
  });
});

describe("state recovery after a killed command", () => {
  const urn = (type: string, name: string) => `urn:pulumi:kv-local::orrery::${type}::${name}`;
  const resource = (type: string, name: string, metadata?: object) => ({
    urn: urn(type, name),
    type,
    inputs: metadata === undefined ? {} : { metadata },
  });
  const statefulSet = resource("kubernetes:apps/v1:StatefulSet", "kv", { name: "kv", namespace: "orrery-kv" });
  const simulation = { urn: urn("orrery:Simulation", "kv"), type: "orrery:Simulation", custom: false }; // no inputs
  const namespaceResource = resource("kubernetes:core/v1:Namespace", "space", { name: "orrery-kv" });
  const provider = resource("pulumi:providers:kubernetes", "cluster");
  const bucket = resource("aws:s3/bucket:Bucket", "images");

  const creating = (...resources: object[]) => resources.map((each) => ({ type: "creating", resource: each }));

  test("does nothing if the state has no pending operations", () => {
    expect(recoverState(undefined)).toBeUndefined();
    expect(recoverState({ resources: [statefulSet], pending_operations: [] })).toBeUndefined();
  });

  test("adds objects whose creation was interrupted to the state, so that a refresh checks whether they exist", () => {
    const state = recoverState({
      manifest: { version: "v3" },
      pending_operations: creating(provider, namespaceResource, statefulSet),
    });
    expect(state).toEqual({
      deployment: {
        manifest: { version: "v3" },
        resources: [
          { ...namespaceResource, custom: true, id: "orrery-kv", outputs: namespaceResource.inputs },
          { ...statefulSet, custom: true, id: "orrery-kv/kv", outputs: statefulSet.inputs },
        ],
        pending_operations: [],
      },
      interrupted: ["cluster", "space", "kv"],
      unknown: [],
    });
  });

  test("drops pending updates and deletions, because their resources are already in the state", () => {
    const pending = [
      { type: "deleting", resource: statefulSet },
      { type: "updating", resource: namespaceResource },
    ];
    const resources = [simulation, namespaceResource, statefulSet];
    const state = recoverState({ resources, pending_operations: pending });
    expect(state?.deployment).toEqual({ resources, pending_operations: [] });
  });

  test("if a replacement was interrupted, adds the new object to the state and marks the old object for deletion", () => {
    const old = { ...statefulSet, id: "orrery-kv/kv-1" };
    const dependent = { ...namespaceResource, dependencies: [statefulSet.urn] };
    const state = recoverState({ resources: [old, dependent], pending_operations: creating(statefulSet) });
    expect(state?.deployment.resources).toMatchObject([
      { id: "orrery-kv/kv" },
      { id: "orrery-kv/kv-1", delete: true },
      { urn: namespaceResource.urn },
    ]);
    expect(state?.deployment.resources).not.toHaveProperty("0.delete");
  });

  test("keeps a single entry if the replacement has the same name as the old object", () => {
    const state = recoverState({
      resources: [{ ...statefulSet, id: "orrery-kv/kv" }],
      pending_operations: creating(statefulSet),
    });
    expect(state?.deployment.resources).toEqual([
      { ...statefulSet, custom: true, id: "orrery-kv/kv", outputs: statefulSet.inputs },
    ]);
  });

  // The fixture is the Pulumi state of a command that was killed with SIGKILL while it waited for a replacement Job.
  // The resources' outputs have been removed from it.
  test("repairs the state if the command was killed after deleting an object, while recreating it under the same name", async () => {
    const killed: unknown = JSON.parse(await readFile("test/fixtures/pulumi/killed-replacement.json", "utf8"));
    const state = recoverState(killed);
    const resources = z.array(z.looseObject({ urn: z.string() })).parse(state?.deployment.resources);
    expect(resources.filter(({ urn: each }) => each.endsWith("::bootstrap"))).toMatchObject([
      {
        id: "default/bootstrap",
        inputs: { spec: { template: { spec: { containers: [{ env: [{ value: "b" }, {}] }] } } } },
      },
    ]);
    expect(state?.interrupted).toEqual(["bootstrap", "after"]);
    // For a resource marked pendingReplacement, Pulumi would create the object without checking whether it exists,
    // and then delete what it believes to be the old object.
    expect(resources.filter((resource) => "pendingReplacement" in resource)).toEqual([]);
  });

  test("clears the pendingReplacement mark of an object that was deleted but never recreated", () => {
    const state = recoverState({ resources: [{ ...statefulSet, id: "orrery-kv/kv", pendingReplacement: true }] });
    expect(state?.deployment.resources).toEqual([{ ...statefulSet, id: "orrery-kv/kv" }]);
    expect(state?.interrupted).toEqual(["kv"]);
  });

  test("keeps and reports a pending operation if the name of the object being created is unknown", () => {
    const unnamed = resource("kubernetes:core/v1:Pod", "pod", { generateName: "pod-" });
    const state = recoverState({ pending_operations: creating(bucket, unnamed) });
    expect(state?.unknown).toEqual([bucket.urn, unnamed.urn]);
    expect(state?.deployment.pending_operations).toHaveLength(2);
  });

  test("restores the field manager name with which an object was created", () => {
    const managed = (__fieldManager: string, ...managers: string[]) => {
      const managedFields = managers.map((manager) => ({ manager, operation: "Apply" }));
      const status = { manager: "kubelet", operation: "Update" };
      return { ...statefulSet, outputs: { __fieldManager, metadata: { managedFields: [status, ...managedFields] } } };
    };
    const originalManager = "pulumi-kubernetes-1";
    const newManager = "pulumi-kubernetes-2";
    const known = [
      managed(originalManager, originalManager, newManager),
      managed(originalManager, "kubectl"),
      managed(originalManager),
      statefulSet,
    ];
    expect(withFieldManagers({ resources: known })).toBeUndefined();
    const state = withFieldManagers({ resources: [...known, managed(newManager, "kubectl", originalManager)] });
    expect(state?.resources).toEqual([...known, managed(originalManager, "kubectl", originalManager)]);
  });
});

test("namespacesToDelete omits retained namespaces, and returns none if the stack has a protected resource", () => {
  const namespaceResource = (name: string, others = {}) => {
    const outputs = { metadata: { name, uid: `uid of ${name}` } };
    return { urn: `urn:${name}`, type: "kubernetes:core/v1:Namespace", outputs, ...others };
  };
  const deleted = (...resources: object[]) => namespacesToDelete({ resources }).map(({ name }) => name);
  const all = [
    namespaceResource("orrery-kv"),
    namespaceResource("shared", { retainOnDelete: true }),
    namespaceResource("orrery-kv-faults"),
  ];
  expect(deleted(...all)).toEqual(["orrery-kv", "orrery-kv-faults"]);
  const data = { urn: "urn:data", type: "kubernetes:core/v1:PersistentVolumeClaim", protect: true };
  expect(deleted(...all, data)).toEqual([]); // Pulumi refuses to destroy a stack with a protected resource.
});

test("outputsIn reads the stack outputs from the state, and unwraps secret values", () => {
  const outputs = { namespace: "orrery-kv", key: { "4dabf18193072939515e22adb298388d": "1b47", plaintext: '["a"]' } };
  expect(outputsIn({ resources: [{ urn: "urn:kv", type: "pulumi:pulumi:Stack", outputs }] })).toEqual({
    namespace: "orrery-kv",
    key: ["a"],
  });
  expect(outputsIn(undefined)).toEqual({});
});

test("terminatingObjects lists the objects in the state that Kubernetes is deleting", () => {
  const metadata = { name: "kv", namespace: "orrery-kv" };
  const object = (name: string, outputs: object) => ({ urn: `urn:${name}`, type: "kubernetes:core/v1:Pod", outputs });
  const terminating = object("leaving", { metadata: { ...metadata, deletionTimestamp: "2026-01-01T00:00:00Z" } });
  expect(
    terminatingObjects({ resources: [object("staying", { metadata }), terminating, object("plain", {})] }),
  ).toEqual(["urn:leaving"]);
});

test("namespaceIn returns the name and UID of the stack's namespace", () => {
  const namespace = (outputs: unknown) => ({
    resources: [
      { urn: "urn:pulumi:kv::orrery::pulumi:pulumi:Stack::orrery-kv", type: "pulumi:pulumi:Stack" },
      {
        urn: "urn:pulumi:kv::orrery::kubernetes:core/v1:Namespace::orrery-kv",
        type: "kubernetes:core/v1:Namespace",
        outputs,
      },
    ],
  });
  expect(namespaceIn(namespace({ metadata: { name: "orrery-kv", uid: "1b6a" } }))).toEqual({
    name: "orrery-kv",
    uid: "1b6a",
  });
  expect(namespaceIn({ resources: [] })).toBeUndefined();
  expect(namespaceIn(undefined)).toBeUndefined();
});
