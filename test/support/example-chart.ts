/** Copies of the example chart, with defects from public reports. */
import { cp, readdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect } from "vitest";
import { linkedProject, openPulumiStack } from "./pulumi-project.ts";
import { temporaryFolder } from "./toolchain.ts";

type Edit = readonly [file: string, from: string, to: string];

const objects = "templates/validators.yaml";
const addObject = (text: string): Edit => [objects, "apiVersion: policy/v1", `${text}\n---\napiVersion: policy/v1`];
const cookie = (value: string) =>
  addObject(`apiVersion: v1\nkind: Secret\nmetadata: { name: cookie }\ndata: { cookie: {{ ${value} }} }`);
const randomCookie = "randAlphaNum 20 | b64enc";

export const edits = {
  keyChangesOnRestart: [
    "scripts/start.sh",
    "\n# CometBFT resolves",
    '[ ! -e /data/started ] || rm "$CMTHOME/config/priv_validator_key.json"\ntouch /data/started\n\n# CometBFT resolves',
  ],
  chainOutsideVolume: [objects, "{ name: CMTHOME, value: /data }", "{ name: CMTHOME, value: /tmp/home }"],
  livenessNeedsPeer: [
    objects,
    "          readinessProbe:",
    `          livenessProbe:
            exec: { command: [wget, -qO-, "http://net-0.net:26657/health"] }
            initialDelaySeconds: 15
            periodSeconds: 2
          readinessProbe:`,
  ],
  orderedReady: [objects, "podManagementPolicy: Parallel", "podManagementPolicy: OrderedReady"],
  hiddenPeers: [objects, "publishNotReadyAddresses: true", "publishNotReadyAddresses: false"],
  wrapperKeepsSignal: ["scripts/start.sh", "exec cometbft", "trap : TERM\ncometbft"],
  budgetSelectsJob: [objects, "1\n  selector: { matchLabels: { app: {{ .Release.Name }} } }", "1\n  selector: {}"],
  regeneratedSecret: cookie(randomCookie),
  keptSecret: cookie(`dig "data" "cookie" (${randomCookie}) (lookup "v1" "Secret" .Release.Namespace "cookie")`),
} as const satisfies Record<string, Edit>;

/** Copies the example, and returns the path of its experiment. */
export async function copyExampleChart(edit?: Edit, into?: string): Promise<string> {
  const folder = into ?? (await temporaryFolder());
  await cp("examples/chart", folder, { recursive: true });
  if (edit !== undefined) {
    const [file, from, to] = edit;
    const path = join(folder, "validators", file);
    const text = await readFile(path, "utf8");
    expect(text).toContain(from);
    await writeFile(
      path,
      text.replace(from, () => to),
    );
  }
  return join(folder, "chain.yaml");
}

interface StackSettings {
  readonly enter?: readonly string[];
  readonly options?: Readonly<Record<string, string>>;
}

/** Takes a program through the sound chart, an update that changes nothing, and a chart with a defect. */
export async function expectGatedChart(
  stack: string,
  base: NodeJS.ProcessEnv,
  { enter, options = {} }: StackSettings = {},
) {
  const folder = await linkedProject(`
    const set = { storage: "1Gi", logLevel: pulumi.secret("consensus:info,*:error") };
    const network = new orrery.Network("chart-gate", {
      file: "chain.yaml",
      deploy: [{ helm: "./validators", set }],
      set: { faults: [], actions: [], objectives: [] },
    });
    const run = new orrery.Run("upgrade", {
      network,
      actions: [{ at: "5s", upgrade: {} }],
      workload: { phases: { measure: "50s" } },
    });
    new pulumi.ComponentResource("team:index:Release", "release-" + env.BUILD, {}, { dependsOn: run });`);
  await copyExampleChart(edits.keptSecret, folder);
  const { env, pulumi, up, attemptUp } = await openPulumiStack(folder, stack, base, enter);
  for (const [name, value] of Object.entries(options))
    await pulumi("config", "set", "--path", `orrery:options.${name}`, value);
  env.BUILD = "sound";
  const preview = await pulumi("preview", "--diff");
  expect(preview).toContain("kubernetes:apps/v1:StatefulSet");
  expect(preview).not.toContain("consensus:info");
  expect(await up()).toMatch(/PASS[:,] /);
  const runs = await readdir(join(folder, "results/chart-gate"));
  await pulumi("up", "--yes", "--skip-preview", "--expect-no-changes");
  expect(await readdir(join(folder, "results/chart-gate"))).toEqual(runs);

  env.BUILD = "broken";
  await copyExampleChart(edits.regeneratedSecret, folder);
  expect((await attemptUp()).text).toMatch(/error:.*FAIL: the run failed because an upgrade .* regenerated cookie/);
  const state = await pulumi("stack", "export");
  expect(["release-sound", "release-broken", "consensus:info"].filter((text) => state.includes(text))).toEqual([
    "release-sound",
  ]);
}
