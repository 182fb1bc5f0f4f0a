/** A project whose program releases a build of a small store after a `Run`. */

import { existsSync } from "node:fs";
import { copyFile, readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect } from "vitest";
import { linkedProject, openPulumiStack } from "./pulumi-project.ts";

export const storeImage = (build: string) => ({
  packages: ["python3"],
  files: { "/store.py": "./store.py", "/build": build },
});

const experiment = {
  schema: "orrery/v1",
  name: "store",
  network: {
    system: "custom",
    image: storeImage("./build"),
    replicas: 1,
    cpu: "40m",
    command: ["python3", "/store.py"],
    ports: { http: 8080 },
    volume: { path: "/data", storage: "64Mi" },
    operations: { put: { put: "/{key}", body: "{value}", writes: true }, get: { get: "/{key}", reads: "body" } },
  },
  workload: {
    operations: { put: 1, get: 1 },
    arrival: { rate: "15/s" },
    phases: { warmup: "1s", measure: "6s" },
    workers: 1,
  },
  objectives: [{ metric: "success_ratio", min: 0.95 }],
};

/** `RUN` has further arguments of the run, and `CANDIDATE` names the file whose content is released. */
const program = `
  import { readFileSync } from "node:fs";
  const build = readFileSync(env.CANDIDATE ?? "build", "utf8");
  const label = ({ type, props, opts }) =>
    env.TEAM && type.endsWith(":StatefulSet")
      ? { props: { ...props, metadata: { ...props.metadata, labels: { ...props.metadata.labels, team: env.TEAM } } }, opts }
      : undefined;
  const variables = { TOKEN: pulumi.secret(env.TOKEN ?? "first-token") };
  const network = new orrery.Network("gated-store", { file: "store.yaml", image: env.IMAGE, env: variables }, { transformations: [label], protect: !!env.PROTECT });
  const run = new orrery.Run(env.RUN_NAME ?? "smoke", { network, ...JSON.parse(env.RUN ?? "{}") }, { aliases: [{ name: "smoke" }] });
  const release = new pulumi.ComponentResource("team:index:Release", "release", {}, { dependsOn: run });
  const deployed = new pulumi.Stash("deployed", { input: build }, { parent: release });
  run.verdict.apply(() => new pulumi.Stash("in-apply", { input: build }));
  export const { namespace } = network;
  export const { verdict, conclusion, testedImages } = run;
  export const approved = run.gate(build);
  export const released = deployed.input;`;

/** @param enter The command prefix that enters the network namespace from which the cluster is reachable */
export async function openGatedStore(target: string, base: NodeJS.ProcessEnv, enter: readonly string[] = []) {
  const folder = await linkedProject(program);
  await copyFile("test/e2e/gate-store.py", join(folder, "store.py"));
  await writeFile(join(folder, "store.yaml"), JSON.stringify(experiment));
  const stack = await openPulumiStack(folder, target, base, enter);
  const results = join(folder, "results/gated-store");
  const store = {
    ...stack,
    folder,
    build: (text: string, file = "build") => writeFile(join(folder, file), text),
    runCount: async () =>
      existsSync(results) ? (await readdir(results)).filter((name) => /^\d+-\d+$/.test(name)).length : 0,
    /** Checks every place to which the program releases its build. */
    async expectReleased(build: string): Promise<void> {
      const { resources } = JSON.parse(await stack.pulumi("stack", "export")).deployment;
      const inputOf = (name: string) =>
        resources.find(({ urn }: { urn: string }) => urn.endsWith(`::${name}`))?.inputs.input;
      expect([inputOf("deployed"), inputOf("in-apply"), (await stack.outputs()).approved]).toEqual([
        build,
        build,
        build,
      ]);
    },
    /** Runs an update that must fail for a reason, and must leave the release as it is. */
    async expectHeldBack(released: string, reason: RegExp, ...flags: string[]): Promise<void> {
      const { code, text } = await stack.attemptUp(...flags);
      expect(reason.test(text), `${reason} in ${text.slice(-3_000)}`).toBe(true);
      expect(code, text).not.toBe(0);
      await store.expectReleased(released);
    },
  };
  await store.build("good");
  return store;
}

type GatedStore = Awaited<ReturnType<typeof openGatedStore>>;

/** Flags that make Pulumi skip the members or the run must not release a new build. */
export async function expectNoReleaseOfSkippedSteps({ env, up, build, runCount, expectHeldBack }: GatedStore) {
  await up();
  const runs = await runCount();
  await build("refuses-writes");
  await expectHeldBack("good", /this update skips the run/, "--target", "**::deployed");
  await expectHeldBack("good", /StatefulSet member was not updated/, "--exclude", "**StatefulSet**");
  env.TEAM = "not a label";
  // The outputs of the rejected StatefulSet are unknown, so the run ends before it compares the cluster with the program.
  await expectHeldBack("good", /has no pass, because the update has skipped a resource/, "--continue-on-error");
  env.TEAM = "";
  expect(await runCount()).toBe(runs);
}

/** The candidate of an upgrade is in no pod before the run. */
export async function expectNewRunForNewCandidate({ env, up, build, expectReleased, expectHeldBack }: GatedStore) {
  const actions = [{ at: "2s", upgrade: { image: storeImage("./candidate") } }];
  const objectives = [{ metric: "lost_writes", max: 0 }];
  env.RUN = JSON.stringify({ actions, objectives, workload: { phases: { warmup: "1s", measure: "20s" } } });
  env.CANDIDATE = "candidate";
  await build("good candidate", "candidate");
  await up();
  await expectReleased("good candidate");
  await build("refuses-writes", "candidate");
  await expectHeldBack("good candidate", /FAIL: the run failed/);
}
