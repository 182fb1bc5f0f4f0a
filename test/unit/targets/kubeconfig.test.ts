import { mkdir, mkdtemp, readFile, rm, stat, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { stringify } from "yaml";
import { EnvironmentError } from "../../../schema/errors.ts";
import { kubeConfigOf } from "../../../targets/kube-client.ts";
import { defaultKubeconfig } from "../../../targets/kubeconfig.ts";

let folder: string;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), "orrery-kubeconfig-"));
});

afterEach(async () => {
  await rm(folder, { recursive: true, force: true });
});

async function write(name: string, content: unknown): Promise<string> {
  const path = join(folder, name);
  await mkdir(join(path, ".."), { recursive: true });
  await writeFile(path, typeof content === "string" ? content : stringify(content));
  return path;
}

/** Returns the path of the kubeconfig that Orrery uses when KUBECONFIG lists these files. */
const effectiveKubeconfig = (...files: readonly string[]): string =>
  defaultKubeconfig({ KUBECONFIG: files.join(":"), ORRERY_HOME: join(folder, "home") });

const cluster = (name: string, server: string, more = {}) => ({ name, cluster: { server, ...more } });

test("merges a context, a cluster and a user from separate files", async () => {
  const kubeconfig = effectiveKubeconfig(
    await write("contexts", { contexts: [{ name: "lab", context: { cluster: "lab", user: "me" } }] }),
    join(folder, "missing"),
    await write("clusters", { clusters: [cluster("lab", "https://lab:6443")] }),
    await write("users", { users: [{ name: "me", user: { token: "secret" } }] }),
  );
  const config = kubeConfigOf({ name: "context", kubeconfig, context: "lab" });
  expect(config.getCurrentCluster()?.server).toBe("https://lab:6443");
  expect(config.getCurrentUser()?.token).toBe("secret");
  expect((await stat(kubeconfig)).mode & 0o777).toBe(0o600);
});

test("uses the first file that defines an entry or a current context, without merging fields from later files", async () => {
  const kubeconfig = effectiveKubeconfig(
    await write("a", { "current-context": "", clusters: [cluster("lab", "https://first")] }),
    await write("b", {
      "current-context": "second",
      clusters: [cluster("lab", "https://second", { "tls-server-name": "lab" }), cluster("other", "https://other")],
    }),
    await write("c", { "current-context": "third" }),
  );
  const text = await readFile(kubeconfig, "utf8");
  expect(text).toContain("current-context: second");
  expect(text.match(/server: .*/g)).toEqual(["server: https://first", "server: https://other"]);
  expect(text).not.toContain("tls-server-name");
});

test("resolves relative paths against the folder of the file that contains them", async () => {
  const user = {
    "client-certificate": "../me.crt",
    "client-key": "/etc/me.key",
    exec: { command: "./login", apiVersion: "client.authentication.k8s.io/v1" },
  };
  const file = await write("work/config", {
    clusters: [cluster("lab", "https://lab", { "certificate-authority": "ca.crt" })],
    users: [
      { name: "me", user },
      { name: "aws", user: { exec: { command: "aws" } } },
    ],
  });
  const text = await readFile(effectiveKubeconfig(file), "utf8");
  expect(text).toContain(`certificate-authority: ${folder}/work/ca.crt`);
  expect(text).toContain(`client-certificate: ${folder}/me.crt`);
  expect(text).toContain("client-key: /etc/me.key");
  expect(text).toContain(`command: ${folder}/work/login`);
  expect(text).toContain("command: aws\n");
});

test("returns the original path of a single file that needs no rewriting or does not exist", async () => {
  const file = await write("config", {
    clusters: [cluster("lab", "https://lab", { "certificate-authority": "/ca.crt" })],
  });
  expect(effectiveKubeconfig(file)).toBe(file);
  expect(effectiveKubeconfig("", file, join(folder, "missing"))).toBe(file);
  expect(effectiveKubeconfig(join(folder, "missing"))).toBe(join(folder, "missing"));
});

test("names an invalid kubeconfig file in the error", async () => {
  const good = await write("good", { clusters: [] });
  const bad = await write("bad", "clusters: {lab: 1}");
  expect(() => effectiveKubeconfig(good, bad)).toThrow(EnvironmentError);
  expect(() => effectiveKubeconfig(good, bad)).toThrow(`The kubeconfig ${bad} cannot be read`);
});
