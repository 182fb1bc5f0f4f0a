import { cp, mkdir } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { Tools } from "../../toolchain/toolchain.ts";
import { nodeImage } from "./node-image.ts";
import { domain, expectKilledLeader, makeWorkplace, pageStatus, type Workplace } from "./workplace.ts";

/** A real minikube: a profile is made, runs an experiment, shows its page, is stopped and started, and goes again. */
const profile = `trial-${process.pid}`;
const options = ["--target", "minikube", "-T", `profile=${profile}`, "cpus=2", "memory=4g"];
const startDeadlineMs = 300_000;

describe("minikube", () => {
  let place: Workplace;
  const minikube = (...args: string[]) => place.inside([...args, `--profile=${profile}`], place.tools.path("minikube"));

  beforeAll(async () => {
    place = await makeWorkplace("minikube-trial", ["minikube", "kubernetes", "kubectl"], {
      variables: (made) => ({
        MINIKUBE_HOME: made.folder,
        KUBECONFIG: join(made.folder, "kubeconfig"),
        ...(made.engine.isPrivate ? withoutRegistry(made.tools) : {}),
      }),
    });
    if (place.engine.isPrivate) await placeKubernetes(place);
  });

  afterAll(async () => {
    if (place === undefined) return;
    await minikube("delete");
    await place.leave();
  });

  test("a run loses no write when the leader is killed", async () => {
    await expectKilledLeader(place, "minikube", options);
  });

  test("its page is reached through the Ingress", async () => {
    expect(await pageStatus(place, profile, `prometheus.${domain}`)).toBe("200");
    expect(await pageStatus(place, profile, `nobody.${domain}`)).toBe("404");
  });

  test("a stopped profile is started again, with what was deployed", async () => {
    expect((await minikube("stop")).code).toBe(0);
    const again = await place.inside(["up", place.file, ...options]);
    expect(again.code, again.stderr).toBe(0);
    const endMs = Date.now() + startDeadlineMs;
    while ((await pageStatus(place, profile, `prometheus.${domain}`)) !== "200" && Date.now() < endMs)
      await sleep(2_000);
    expect(await pageStatus(place, profile, `prometheus.${domain}`)).toBe("200");
    // With the addon comes a check of Ingress objects, which the controller here does not offer: none could be deleted.
    const check = ["delete", "validatingwebhookconfiguration", "ingress-nginx-admission"];
    if (place.engine.isPrivate)
      expect(await place.inside(check, place.tools.path("kubectl"))).toMatchObject({ code: 0 });
  });

  test("destroy leaves nothing in the cluster, and minikube nothing in Docker", async () => {
    const destroyed = await place.inside(["destroy", place.file, ...options, "--remove"]);
    expect(destroyed.code, destroyed.stderr).toBe(0);
    expect((await minikube("delete")).code).toBe(0);
    for (const kind of ["container", "volume", "network"]) {
      const left = await place.inside([kind, "ls", "--quiet", "--filter", `name=${profile}`], "docker");
      expect(left).toMatchObject({ code: 0, stdout: "" });
    }
  });
});

/** Settings of minikube for an engine that reaches no registry: our node, and Kubernetes from {@link placeKubernetes}. */
const withoutRegistry = (tools: Tools) => ({
  MINIKUBE_KUBERNETES_VERSION: versionOf(tools),
  MINIKUBE_BASE_IMAGE: nodeImage,
  MINIKUBE_PRELOAD: "false",
  MINIKUBE_CACHE_IMAGES: "false",
  MINIKUBE_WANTUPDATENOTIFICATION: "false",
});

const versionOf = ({ entries }: Tools) => `v${entries.find(({ name }) => name === "kubernetes")?.version}`;

/** Puts Kubernetes' programs where minikube looks before it downloads them. */
async function placeKubernetes({ tools, folder }: Workplace): Promise<void> {
  const arch = process.arch === "arm64" ? "arm64" : "amd64";
  const cache = join(folder, ".minikube/cache/linux", arch, versionOf(tools));
  await mkdir(cache, { recursive: true });
  for (const program of ["kubeadm", "kubelet", "kubectl"]) {
    await cp(tools.path(program), join(cache, program), { dereference: true });
  }
}
