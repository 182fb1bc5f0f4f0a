import { spawn } from "node:child_process";
import { once } from "node:events";
import { globSync, readFileSync } from "node:fs";
import { rm, symlink, writeFile } from "node:fs/promises";
import { delimiter, join, resolve } from "node:path";
import { createInterface } from "node:readline";
import { AppsV1Api } from "@kubernetes/client-node";
import { describe, expect, onTestFinished, test } from "vitest";
import { namespaceOf } from "../../components/names.ts";
import { namespaceUid } from "../../targets/kube-client.ts";
import { execute, orrery } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { describeExtended } from "../support/extended.ts";
import { goEnvironment } from "../support/go.ts";
import { expectExecAndOpen } from "../support/member-access.ts";
import { agingChain, linkedProject, openPulumiStack, writeProgram } from "../support/pulumi-project.ts";
import { succeed, testNetwork } from "../support/saved-runs.ts";

const environment = () => ({ ...cluster.environment(), KUBECONFIG: cluster.kubeconfig() });
const memberSet = (name: string) =>
  cluster
    .config()
    .makeApiClient(AppsV1Api)
    .readNamespacedStatefulSet({ namespace: namespaceOf(name), name: "member" });

const yamlHost = "github.com/pulumi/pulumi-yaml/cmd/pulumi-language-yaml@v1.25.0";
const smallQuorum = {
  schema: "orrery/v1",
  name: "quorum",
  network: { system: "quorum", consensus: "qbft", nodes: 4, cpu: "50m", memory: "256Mi", storage: "256Mi" },
  workload: { operations: { transfer: 1 }, arrival: { rate: "10/s" }, phases: { measure: "15s" }, timeout: "30s" },
};
const smallCeramic = {
  schema: "orrery/v1",
  name: "ceramic",
  network: { system: "ceramic", replicas: 2, groups: [{ storage: "256Mi", ipfs: { kind: "go", storage: "256Mi" } }] },
  workload: {
    operations: { create: 1, update: 1, read: 1 },
    arrival: { users: 2, thinkTime: "300ms" },
    phases: { warmup: "2s", measure: "10s", cooldown: "5s" },
    timeout: "30s",
  },
};

describe.skipIf(!cluster.available)("plain pulumi", () => {
  test("fails the update with the verdict's sentence, and holds back a resource that depends on the run", async () => {
    const folder = await linkedProject(`
      const network = new orrery.Network("gated", { file: "chain.yaml" });
      const run = new orrery.Run("strict", { network, objectives: [{ metric: "write.rate", min: "9000/s" }] });
      new pulumi.ComponentResource("team:index:Release", "staging", {}, { dependsOn: run });
      export const { verdict } = run;`);
    const { pulumi, attemptUp, outputs } = await openPulumiStack(folder, "local", environment());
    const { code, text } = await attemptUp();
    expect(text).toContain("error: run strict: FAIL: the run failed because write.rate");
    expect(code).not.toBe(0);
    expect(await outputs()).toEqual({ verdict: "fail" });
    expect(await pulumi("stack", "export")).not.toContain("team:index:Release");
  });

  describeExtended("in other programs", () => {
    test("deploys two networks from outputs and secrets, whose runs take turns, and keeps the secrets", async () => {
      const chatty =
        "import os, sys; print('settings', os.environ['TOKEN'], open('/setup/member/key').read(), flush=True); exec(open('/chain.py').read())";
      const folder = await linkedProject(`
      const provider = new k8s.Provider("mine", {});
      const build = new k8s.core.v1.ConfigMap("build", { metadata: { namespace: "default" } }, { provider });
      const set = {
        "network.command": ["python3", "-c", ${JSON.stringify(chatty)}],
        "network.setup": { command: ["sh", "-c", "echo a key that only setup knows | base64 > /setup/0/key"] },
        "network.cpu": build.metadata.uid.apply(() => "50m"),
      };
      const variables = { TOKEN: pulumi.secret(env.TOKEN), BUILD: build.metadata.uid };
      const one = new orrery.Network("firstChain", { file: "chain.yaml", env: variables, set }, { provider });
      const two = new orrery.Network("second", { file: "chain.yaml" });
      const impossible = { objectives: [{ metric: "write.rate", min: "9000/s" }], requirePass: false };
      const faults = [{ at: "2s", for: "2s", kind: "kill", target: { ordinals: [0] } }];
      export const verdicts = [
        new orrery.Run("plain", { network: one }).verdict,
        new orrery.Run("strict", { network: one, faults, ...impossible }).verdict,
      ];
      export const service = two.services.member.metadata.namespace;`);
      const { env, pulumi, up, outputs } = await openPulumiStack(folder, "local", environment());
      env.TOKEN = "correct-horse-battery";
      const preview = await pulumi("preview", "--diff");
      for (const name of ["first-chain", "second"]) expect(preview).toContain(`StatefulSet::${name}-network-member`);
      const printed = await up("--diff");
      expect(await outputs()).toEqual({ verdicts: ["pass", "fail"], service: "orrery-second" });

      const files = globSync(join(folder, "results/*/*/**/*.*"), { withFileTypes: true }).filter((one) => one.isFile());
      const results = files.map(({ parentPath, name }) => readFileSync(join(parentPath, name), "utf8")).join();
      expect(results).toContain("settings 5ec2e7");
      const everything = [preview, printed, results, await pulumi("stack", "export")];
      for (const secret of [env.TOKEN, btoa(env.TOKEN), btoa("a key that only setup knows\n")])
        expect(
          everything.map((text) => text.includes(secret)),
          secret,
        ).toEqual([false, false, false, false]);

      await expectExecAndOpen({ member: "member-0", path: "/", options: ["-e", "first-chain"], env: environment() });
      expect(await succeed("logs", "first-chain", "--results", join(folder, "results"))).toContain("settings 5ec2e7");
      expect(await succeed("save", "first-chain", join(folder, "saved.orrery"))).toContain("saved 1 volume");
      await writeProgram(
        folder,
        `
      new k8s.Provider("mine", {});
      const network = new orrery.Network("restored", { file: "chain.yaml", set: { "network.from": "saved.orrery", "network.setup": { command: ["true"] } } });
      export const { conclusion } = new orrery.Run("from-file", { network });`,
      );
      expect(await up()).toMatch(/PASS[:,] /);
    });

    test("updates a released kind of program in place, grows its volumes, and refuses to lose data", async () => {
      const folder = await linkedProject(`
      import { readFileSync } from "node:fs";
      import { defineExperiment } from "orrery";
      const provider = new k8s.Provider("cluster", { upsertExistingObjects: true });
      const images = JSON.parse(env.IMAGES);
      const metadata = { name: "token", namespace: "default" };
      const secret = new k8s.core.v1.Secret("token", { metadata, stringData: { token: "token-" + env.EDIT } }, { provider });
      const experiment = defineExperiment({
        schema: "orrery/v1",
        name: "own",
        network: {
          system: "custom",
          image: pulumi.secret(images.shell),
          replicas: 1,
          command: ["/bin/busybox", "sh", "-c", "trap exit TERM; httpd -f -p 8080 -h /www & wait"],
          env: { TOKEN: { secret: "default/token", key: "token" } },
          files: { "/www/index.html": "edit " + env.EDIT },
          setup: { command: ["/bin/busybox", "sh", "-c", "echo " + env.CHAIN_ID + " > /setup/shared/genesis"] },
          ports: { http: 8080 },
          volume: { path: "/data", storage: env.STORAGE },
          operations: { read: { get: "/" } },
        },
        workload: { operations: { read: 1 }, arrival: { rate: "5/s" }, phases: { measure: "5s" } },
      });
      const label = ({ type, props, opts }) =>
        type.endsWith("StatefulSet") ? { props: { ...props, metadata: { ...props.metadata, labels: { ...props.metadata.labels, team: "a" } } }, opts } : undefined;
      const args = { experiment, target: orrery.clusterTarget({ provider, images }), rootSecret: pulumi.secret("5a".repeat(32)) };
      new orrery.Simulation("own", args, { dependsOn: [secret], transformations: [label] });`);
      const { env, pulumi, attempt, up } = await openPulumiStack(folder, "dev", environment());
      const images: { name: string; reference: string }[] = JSON.parse(
        await succeed("images", "load", "driver", "shell", "--json"),
      );
      Object.assign(env, { EDIT: "1", CHAIN_ID: "one", STORAGE: "64Mi" });
      env.IMAGES = JSON.stringify(Object.fromEntries(images.map(({ name, reference }) => [name, reference])));
      await pulumi("up", "--yes");
      await pulumi("preview", "--expect-no-changes");
      const { uid } = (await memberSet("own")).metadata ?? {};
      await succeed("exec", "-e", "own", "member-0", "--", "touch", "/data/mine");

      env.EDIT = "2";
      await up();
      expect((await memberSet("own")).metadata).toMatchObject({ uid, generation: 2, labels: { team: "a" } });
      env.STORAGE = "128Mi";
      await pulumi("up", "--yes");
      expect(await succeed("exec", "-e", "own", "member-0", "--", "ls", "/data")).toContain("mine");
      Object.assign(env, { STORAGE: "32Mi", CHAIN_ID: "two" });
      expect((await attempt("preview")).text).toMatch(/cannot shrink to 32Mi.*setup runs once/s);
    });

    test("reaches a verdict for Quorum and for Ceramic in one program", async () => {
      const folder = await linkedProject(`
      const quorum = new orrery.Network("quorum", { experiment: ${JSON.stringify(smallQuorum)} });
      const ceramic = new orrery.Network("ceramic", { experiment: ${JSON.stringify(smallCeramic)} });
      const first = new orrery.Run("quorum", { network: quorum }, { dependsOn: ceramic });
      const second = new orrery.Run("ceramic", { network: ceramic }, { dependsOn: first });
      export const verdicts = [first.verdict, second.verdict];`);
      const { up, outputs } = await openPulumiStack(folder, "local", environment());
      await up();
      expect(await outputs()).toEqual({ verdicts: ["pass", "pass"] });
    });

    test("repeats an interrupted run, survives a renaming, and is destroyed after another interruption", async () => {
      const folder = await linkedProject(`
      const network = new orrery.Network(env.COMPONENT, { file: "chain.yaml", name: "interrupted" });
      export const { verdict } = new orrery.Run("run", { network, triggers: [env.ATTEMPT] });`);
      const { env, pulumi, up, outputs } = await openPulumiStack(folder, "local", environment());
      const interruptRun = async () => {
        const update = spawn("pulumi", ["up", "--yes", "--skip-preview", "--non-interactive"], {
          cwd: folder,
          env: { ...process.env, ...env },
          stdio: ["ignore", "pipe", "inherit"],
          detached: true,
        });
        const exited = once(update, "exit");
        for await (const line of createInterface(update.stdout)) if (line.includes("workers have joined")) break;
        update.stdout.resume();
        process.kill(-Number(update.pid), "SIGINT"); // A terminal interrupts the whole process group.
        expect(await exited).not.toEqual([0, null]);
      };
      Object.assign(env, { COMPONENT: "firstName", ATTEMPT: "1" });
      await interruptRun();
      const { uid } = (await memberSet("interrupted")).metadata ?? {};
      env.COMPONENT = "second";
      await up();
      expect(await outputs()).toEqual({ verdict: "pass" });
      expect((await memberSet("interrupted")).metadata).toMatchObject({ uid });

      env.ATTEMPT = "2";
      await interruptRun();
      await pulumi("destroy", "--yes", "--skip-preview");
      expect(await namespaceUid(cluster.config(), namespaceOf("interrupted"))).toBeUndefined();
    });

    test("judges orrery:run, and fails the update only on request", async () => {
      const { name, args, folder } = await testNetwork(agingChain, "objectives=[{metric: write.rate, min: 9000/s}]");
      await succeed("up", ...args());
      onTestFinished(() => rm(join("results", name), { recursive: true, force: true }));
      const env = { ...environment(), ...JSON.parse(await succeed("env", "--json")) };
      const pulumi = (...words: string[]) => execute("pulumi", [...words, "--stack", `${name}-local`], { env });
      await pulumi("config", "set", "orrery:run", "first");
      expect(await pulumi("up", "--yes")).toMatchObject({
        code: 0,
        stdout: expect.stringMatching(/verdict\s*: "fail"/),
      });
      expect((await orrery(["collect", `${name}/first`, "--results", folder], env)).code).toBe(1);
      await pulumi("config", "set", "orrery:requirePass", "true");
      const checked = await pulumi("up", "--yes", "--skip-preview");
      expect(checked.stdout).toMatch(/error:.*FAIL: the run failed because write.rate/);
      expect(checked.code).not.toBe(0);
    });

    test("serves the components to the guide's program in Pulumi YAML", async () => {
      const folder = await linkedProject();
      const [, program = ""] = /```yaml\n(.*?)```/s.exec(readFileSync("docs/guides/pulumi.md", "utf8")) ?? [];
      await writeFile(join(folder, "Pulumi.yaml"), program);
      await symlink(resolve("bin"), join(folder, "node_modules/orrery/bin"));
      const installed = await execute("go", ["install", yamlHost], { env: { ...goEnvironment, GOBIN: folder } });
      expect(installed.code, installed.stderr).toBe(0);
      const { env, pulumi, up, attemptUp, outputs } = await openPulumiStack(folder, "local", environment());
      env.PATH = `${folder}${delimiter}${env.PATH}`;
      const schema = await pulumi("package", "get-schema", "./node_modules/orrery/bin/pulumi-resource-orrery");
      expect(Object.keys(JSON.parse(schema).resources)).toEqual(
        ["Network", "ReportCard", "Run"].map((name) => `orrery:index:${name}`),
      );
      expect(await pulumi("preview")).toContain("StatefulSet");
      await up();
      expect(await outputs()).toEqual({ verdict: "pass" });

      const impossible = "properties:\n      objectives: [{metric: write.rate, min: 9000/s}]\n      network:";
      await writeFile(join(folder, "Pulumi.yaml"), program.replace("properties:\n      network:", impossible));
      const { code, text } = await attemptUp();
      expect(text).toContain("FAIL: the run failed because write.rate");
      expect(code).not.toBe(0);
    });

    test("previews the template for every target without a cluster or credentials", async () => {
      const folder = await linkedProject();
      for (const stack of ["kind", "minikube", "eks"]) {
        const { pulumi } = await openPulumiStack(folder, stack, environment());
        expect(await pulumi("preview", "--diff")).toContain(
          `storageClassName: "${stack === "eks" ? "gp3" : "standard"}"`,
        );
      }
    });
  });
});
