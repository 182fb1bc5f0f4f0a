import { spawnSync } from "node:child_process";
import { mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { hostname, tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { z } from "zod";
import { lockHolders, parseLockHolders, runningHolders } from "../../../cli/pulumi/stack-locks.ts";
import {
  namespaceIn,
  namespacesToDelete,
  outputsIn,
  recoverState,
  terminatingObjects,
  withFieldManagers,
} from "../../../cli/pulumi/stack-recovery.ts";

const refusal = (...holders: readonly [host: string, pid: number][]) =>
  [
    `error: the stack is currently locked by ${holders.length} lock(s). Either wait for the other process(es) to end or`,
    "delete the lock file with `pulumi cancel`.",
    ...holders.map(([host, pid]) => `  file:///state/.pulumi/locks/a.json: created by me@${host} (pid ${pid}) at now`),
  ].join("\n");

describe("who holds a stack", () => {
  const gone = spawnSync(process.execPath, ["--version"]).pid;

  test("a process that has ended does not", () => {
    expect(runningHolders(parseLockHolders(refusal([hostname(), gone])))).toEqual([]);
  });
  test("one that is running does, and one of another machine may", () => {
    const holders = parseLockHolders(refusal([hostname(), process.pid], ["elsewhere", gone], [hostname(), gone]));
    expect(runningHolders(holders)).toEqual([
      `process ${process.pid} on ${hostname()}`,
      `process ${gone} on elsewhere`,
    ]);
  });
  test("a refusal that names nobody tells nothing", () => {
    expect(parseLockHolders("error: [409] Conflict: Another update is currently in progress.")).toEqual([]);
  });
  test("the file backend is asked before anything is done; of others nothing is known", async () => {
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

describe("what a killed command left unfinished", () => {
  const urn = (type: string, name: string) => `urn:pulumi:kv-local::orrery::${type}::${name}`;
  const resource = (type: string, name: string, metadata?: object) => ({
    urn: urn(type, name),
    type,
    inputs: metadata === undefined ? {} : { metadata },
  });
  const claim = resource("kubernetes:apps/v1:StatefulSet", "kv", { name: "kv", namespace: "orrery-kv" });
  const simulation = { urn: urn("orrery:Simulation", "kv"), type: "orrery:Simulation", custom: false }; // no inputs
  const space = resource("kubernetes:core/v1:Namespace", "space", { name: "orrery-kv" });
  const provider = resource("pulumi:providers:kubernetes", "cluster");
  const bucket = resource("aws:s3/bucket:Bucket", "images");

  const creating = (...resources: object[]) => resources.map((each) => ({ type: "creating", resource: each }));

  test("nothing, in a state without unfinished operations", () => {
    expect(recoverState(undefined)).toBeUndefined();
    expect(recoverState({ resources: [claim], pending_operations: [] })).toBeUndefined();
  });

  test("objects that were being created count as created, for a refresh to see", () => {
    const state = recoverState({ manifest: { version: "v3" }, pending_operations: creating(provider, space, claim) });
    expect(state).toEqual({
      deployment: {
        manifest: { version: "v3" },
        resources: [
          { ...space, custom: true, id: "orrery-kv", outputs: space.inputs },
          { ...claim, custom: true, id: "orrery-kv/kv", outputs: claim.inputs },
        ],
        pending_operations: [],
      },
      interrupted: ["cluster", "space", "kv"],
      unknown: [],
    });
  });

  test("changes and deletions are in the state already", () => {
    const pending = [
      { type: "deleting", resource: claim },
      { type: "updating", resource: space },
    ];
    const resources = [simulation, space, claim];
    const state = recoverState({ resources, pending_operations: pending });
    expect(state?.deployment).toEqual({ resources, pending_operations: [] });
  });

  test("the new object of a replacement takes the place of the old one, which is deleted later", () => {
    const old = { ...claim, id: "orrery-kv/kv-1" };
    const dependent = { ...space, dependencies: [claim.urn] };
    const state = recoverState({ resources: [old, dependent], pending_operations: creating(claim) });
    expect(state?.deployment.resources).toMatchObject([
      { id: "orrery-kv/kv" },
      { id: "orrery-kv/kv-1", delete: true },
      { urn: space.urn },
    ]);
    expect(state?.deployment.resources).not.toHaveProperty("0.delete");
  });

  test("an object of the same name is one object, not two", () => {
    const state = recoverState({ resources: [{ ...claim, id: "orrery-kv/kv" }], pending_operations: creating(claim) });
    expect(state?.deployment.resources).toEqual([
      { ...claim, custom: true, id: "orrery-kv/kv", outputs: claim.inputs },
    ]);
  });

  /** Pulumi's own state after SIGKILL, without outputs: a named Job with other contents was made, and the command waited for it. */
  test("a replacement under the same name, killed after the old object was deleted", async () => {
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
    // Pulumi would create these without looking, and afterwards delete the object it believes to be the old one.
    expect(resources.filter((resource) => "pendingReplacement" in resource)).toEqual([]);
  });

  test("a replacement that failed between deletion and creation is looked at, too", () => {
    const state = recoverState({ resources: [{ ...claim, id: "orrery-kv/kv", pendingReplacement: true }] });
    expect(state?.deployment.resources).toEqual([{ ...claim, id: "orrery-kv/kv" }]);
    expect(state?.interrupted).toEqual(["kv"]);
  });

  test("what has no name that is known here stays unfinished, and is named", () => {
    const unnamed = resource("kubernetes:core/v1:Pod", "pod", { generateName: "pod-" });
    const state = recoverState({ pending_operations: creating(bucket, unnamed) });
    expect(state?.unknown).toEqual([bucket.urn, unnamed.urn]);
    expect(state?.deployment.pending_operations).toHaveLength(2);
  });

  test("an object is changed under the name it was made under", () => {
    const managed = (__fieldManager: string, ...managers: string[]) => {
      const managedFields = managers.map((manager) => ({ manager, operation: "Apply" }));
      const status = { manager: "kubelet", operation: "Update" };
      return { ...claim, outputs: { __fieldManager, metadata: { managedFields: [status, ...managedFields] } } };
    };
    const made = "pulumi-kubernetes-1";
    const taken = "pulumi-kubernetes-2";
    const known = [managed(made, made, taken), managed(made, "kubectl"), managed(made), claim];
    expect(withFieldManagers({ resources: known })).toBeUndefined();
    const state = withFieldManagers({ resources: [...known, managed(taken, "kubectl", made)] });
    expect(state?.resources).toEqual([...known, managed(made, "kubectl", made)]);
  });
});

test("namespaces are deleted ahead of pulumi, but none that it would keep", () => {
  const space = (name: string, others = {}) => {
    const outputs = { metadata: { name, uid: `uid of ${name}` } };
    return { urn: `urn:${name}`, type: "kubernetes:core/v1:Namespace", outputs, ...others };
  };
  const deleted = (...resources: object[]) => namespacesToDelete({ resources }).map(({ name }) => name);
  const all = [space("orrery-kv"), space("shared", { retainOnDelete: true }), space("orrery-kv-faults")];
  expect(deleted(...all)).toEqual(["orrery-kv", "orrery-kv-faults"]);
  const data = { urn: "urn:data", type: "kubernetes:core/v1:PersistentVolumeClaim", protect: true };
  expect(deleted(...all, data)).toEqual([]); // pulumi refuses to destroy such a stack
});

test("outputs are in the state, secret ones as text", () => {
  const outputs = { namespace: "orrery-kv", key: { "4dabf18193072939515e22adb298388d": "1b47", plaintext: '["a"]' } };
  expect(outputsIn({ resources: [{ urn: "urn:kv", type: "pulumi:pulumi:Stack", outputs }] })).toEqual({
    namespace: "orrery-kv",
    key: ["a"],
  });
  expect(outputsIn(undefined)).toEqual({});
});

test("objects that Kubernetes is deleting are still in the state", () => {
  const metadata = { name: "kv", namespace: "orrery-kv" };
  const object = (name: string, outputs: object) => ({ urn: `urn:${name}`, type: "kubernetes:core/v1:Pod", outputs });
  const leaving = object("leaving", { metadata: { ...metadata, deletionTimestamp: "2026-01-01T00:00:00Z" } });
  expect(terminatingObjects({ resources: [object("staying", { metadata }), leaving, object("plain", {})] })).toEqual([
    "urn:leaving",
  ]);
});

test("the namespace of a stack is known by its uid", () => {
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
