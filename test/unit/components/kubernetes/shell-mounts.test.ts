import * as pulumi from "@pulumi/pulumi";
import { expect, test } from "vitest";
import { shellMountsOf } from "../../../../components/kubernetes/shell-mounts.ts";

const data = { name: "data", mountPath: "/data" };
const tmp = { name: "tmp", mountPath: "/tmp" };

test("the shell mounts persistent volumes and /tmp once, and no keys", () => {
  const claimed = { name: "claimed", mountPath: "/database" };
  const mounts = shellMountsOf({
    containers: [
      { name: "node", volumeMounts: [data, tmp, { name: "keys", mountPath: "/keys" }] },
      { name: "app", volumeMounts: [data, tmp, claimed] },
    ],
    volumes: [
      { name: "tmp", emptyDir: {} },
      { name: "keys", secret: { secretName: pulumi.output("keys") } },
      { name: "claimed", persistentVolumeClaim: { claimName: "claim" } },
    ],
  });
  expect(mounts).toEqual([data, tmp, claimed]);
});

test.each(["/data", "/data/", "/data/app", "/bin"])("another folder at %s moves to the container's folder", (path) => {
  const other = { name: "data", mountPath: path, subPath: "app" };
  const containers = [
    { name: "node", volumeMounts: [data] },
    { name: "app", volumeMounts: [other] },
  ];
  expect(shellMountsOf({ containers })).toEqual([data, { ...other, mountPath: `/containers/app${path}` }]);
});

test("the nested mounts of one container keep their paths", () => {
  const volumeMounts = [tmp, { name: "data", mountPath: "/tmp/data" }];
  expect(shellMountsOf({ containers: [{ name: "node", volumeMounts }] })).toEqual(volumeMounts);
});

test("sidecars count, but init containers and mounts that are not yet known do not", () => {
  const mounts = shellMountsOf({
    initContainers: [
      { name: "prepare", volumeMounts: [{ name: "data", mountPath: "/prepared" }] },
      { name: "store", restartPolicy: "Always", volumeMounts: [data] },
    ],
    containers: [{ name: "node", volumeMounts: pulumi.output([tmp]) }, { name: "proxy" }],
  });
  expect(mounts).toEqual([data]);
});
