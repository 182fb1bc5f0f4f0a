import { cp, mkdir } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { Tools } from "../../toolchain/toolchain.ts";
import {
  type DockerFixture,
  describeWithDocker,
  domain,
  expectKilledLeader,
  expectSetupWithoutDocker,
  expectTemplatePasses,
  type FixtureOptions,
  pageStatus,
  startFixture,
} from "./fixture.ts";
import { nodeImage } from "./node-image.ts";

/** The tests share one minikube profile, and depend on their order. */
const profile = `trial-${process.pid}`;
const options = ["--target", "minikube", "-T", `profile=${profile}`, "cpus=2", "memory=4g"];
const startDeadlineMs = 300_000;

const fixtureOptions: FixtureOptions = {
  name: "minikube-trial",
  tools: ["minikube", "kubernetes", "kubectl"],
  variables: ({ engine, folder, tools }) => ({
    MINIKUBE_HOME: folder,
    KUBECONFIG: join(folder, "kubeconfig"),
    ...(engine.isPrivate ? withoutRegistry(tools) : {}),
  }),
};

test("the setup steps of this suite that do not need Docker succeed", async () => {
  await expectSetupWithoutDocker(fixtureOptions, options);
});

describeWithDocker("minikube", () => {
  let fixture: DockerFixture;
  const minikube = (...args: string[]) =>
    fixture.run([...args, `--profile=${profile}`], fixture.tools.path("minikube"));

  beforeAll(async () => {
    fixture = await startFixture(fixtureOptions);
    if (fixture.engine.isPrivate) await fillDownloadCache(fixture);
  });

  afterAll(async () => {
    if (fixture === undefined) return;
    await minikube("delete");
    await fixture.stop();
  });

  test("a run loses no write when the leader is killed", async () => {
    await expectKilledLeader(fixture, "minikube", options);
  });

  test("Prometheus is reachable through the Ingress", async () => {
    expect(await pageStatus(fixture, profile, `prometheus.${domain}`)).toBe("200");
    expect(await pageStatus(fixture, profile, `unknown.${domain}`)).toBe("404");
  });

  test("`orrery up` restarts a stopped minikube profile, and the deployment serves requests again", async () => {
    expect((await minikube("stop")).code).toBe(0);
    const again = await fixture.run(["up", fixture.file, ...options]);
    expect(again.code, again.stderr).toBe(0);
    const endMs = Date.now() + startDeadlineMs;
    while ((await pageStatus(fixture, profile, `prometheus.${domain}`)) !== "200" && Date.now() < endMs)
      await sleep(2_000);
    expect(await pageStatus(fixture, profile, `prometheus.${domain}`)).toBe("200");
    // The substitute ingress controller of a private engine does not serve the ingress add-on's admission webhook.
    // The webhook is removed, because it would otherwise block the deletion of the Ingress.
    const check = ["delete", "validatingwebhookconfiguration", "ingress-nginx-admission"];
    if (fixture.engine.isPrivate)
      expect(await fixture.run(check, fixture.tools.path("kubectl"))).toMatchObject({ code: 0 });
  });

  test("destroy succeeds", async () => {
    const destroyed = await fixture.run(["destroy", fixture.file, ...options, "--remove"]);
    expect(destroyed.code, destroyed.stderr).toBe(0);
  });

  // This test follows `destroy`, because two CPUs cannot hold two networks and a driver.
  test("the Pulumi template passes with plain `pulumi up`", async () => {
    await expectTemplatePasses(fixture, "minikube", { profile, cpus: "2", memory: "4g" });
  });

  test("deleting the profile leaves no container, volume or network in Docker", async () => {
    expect((await minikube("delete")).code).toBe(0);
    for (const kind of ["container", "volume", "network"]) {
      const left = await fixture.run([kind, "ls", "--quiet", "--filter", `name=${profile}`], "docker");
      expect(left).toMatchObject({ code: 0, stdout: "" });
    }
  });
});

/** Returns minikube's settings for an engine without registry access. See also {@link fillDownloadCache}. */
const withoutRegistry = (tools: Tools) => ({
  MINIKUBE_KUBERNETES_VERSION: versionOf(tools),
  MINIKUBE_BASE_IMAGE: nodeImage,
  MINIKUBE_PRELOAD: "false",
  MINIKUBE_CACHE_IMAGES: "false",
  MINIKUBE_WANTUPDATENOTIFICATION: "false",
});

const versionOf = ({ entries }: Tools) => `v${entries.find(({ name }) => name === "kubernetes")?.version}`;

/** Copies the Kubernetes binaries into minikube's cache, so that minikube does not download them. */
async function fillDownloadCache({ tools, folder }: DockerFixture): Promise<void> {
  const arch = process.arch === "arm64" ? "arm64" : "amd64";
  const cache = join(folder, ".minikube/cache/linux", arch, versionOf(tools));
  await mkdir(cache, { recursive: true });
  for (const program of ["kubeadm", "kubelet", "kubectl"]) {
    await cp(tools.path(program), join(cache, program), { dereference: true });
  }
}
