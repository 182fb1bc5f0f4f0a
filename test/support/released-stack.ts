import { cp, mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import {
  CoreV1Api,
  type KubeConfig,
  KubernetesObjectApi,
  PatchStrategy,
  type V1StatefulSet,
} from "@kubernetes/client-node";
import { parse } from "yaml";
import { z } from "zod";
import { run } from "../../toolchain/exec.ts";
import { eventually } from "./chains/quorum-nodes.ts";
import { orrery } from "./cli.ts";
import { linkOwnProgram } from "./own-program.ts";
import { type PulumiCommand, pulumiCommand } from "./pulumi-command.ts";
import { recorded, recordedPath } from "./releases.ts";

/** The cluster to which a recorded stack is redeployed. */
export interface RedeployTarget {
  readonly config: KubeConfig;
  readonly kubeconfig: string;
  /** The folder that contains the cluster's volumes. */
  readonly volumes: string;
  readonly env: NodeJS.ProcessEnv;
  /** Returns the full reference to the current version of the named image. */
  readonly image: (name: string) => string;
}

const recordSchema = z.record(z.string(), z.unknown());
const resourceSchema = z.looseObject({
  type: z.string(),
  inputs: recordSchema.default({}),
  outputs: recordSchema.default({}),
});
const stateSchema = z.looseObject({ deployment: z.looseObject({ resources: z.array(resourceSchema) }) });
const saltSchema = z.object({ encryptionsalt: z.string() });
const settingsSchema = z.record(z.string(), z.object({ value: z.string(), secret: z.boolean().optional() }));

type State = z.output<typeof stateSchema>;
/**
 * Restores a stack that an earlier release deployed: its Kubernetes objects, volume data and Pulumi state. The images
 * are replaced with the current ones, because old images would have to be compiled.
 */
export async function deployReleased(release: string, name: string, target: RedeployTarget): Promise<void> {
  const state = await restoreObjects(release, name, target);
  const init = await orrery(["init", recordedPath(release, `stacks/${name}/${name}.json`)], target.env);
  if (init.code !== 0) throw new Error(init.stderr);
  const pulumi = await pulumiOf(".", `${name}-local`, target);
  const settings = await recorded(release, `stacks/${name}/settings.json.gz`, settingsSchema);
  await pulumi("config", "set", "--secret", "orrery:rootSecret", settings["orrery:rootSecret"]?.value ?? "");
  await importState(pulumi, state, `stacks/Pulumi.${name}-local.yaml`);
}

/**
 * Like {@link deployReleased}, for the stack of a user's own Pulumi program, which is copied to a folder.
 *
 * @returns a function that runs `pulumi` on the stack, with the current components and images
 */
export async function deployReleasedProgram(
  release: string,
  name: string,
  folder: string,
  target: RedeployTarget,
): Promise<PulumiCommand> {
  const state = await restoreObjects(release, name, target);
  await linkOwnProgram(recordedPath(release, "stacks", name, "program"), folder, process.cwd());
  const pulumi = await pulumiOf(folder, "dev", target);
  await pulumi("stack", "init");
  const settings = await recorded(release, `stacks/${name}/settings.json.gz`, settingsSchema);
  for (const [key, { value, secret }] of Object.entries(settings)) {
    await pulumi("config", "set", secret ? "--secret" : "--plaintext", key, String(withImages(value, target.image)));
  }
  await importState(pulumi, state, join(folder, "Pulumi.dev.yaml"));
  return pulumi;
}

/** Creates the recorded objects and volumes, and returns the state that describes them on this cluster. */
async function restoreObjects(release: string, name: string, target: RedeployTarget): Promise<State> {
  const state = await recorded(release, `stacks/${name}/state.json.gz`, stateSchema);
  const data = await mkdtemp(join(tmpdir(), "orrery-volumes-"));
  await run("tar", [
    "--extract",
    "--file",
    recordedPath(release, `stacks/${name}/volumes.tar.gz`),
    "--directory",
    data,
  ]);
  for (const resource of state.deployment.resources) {
    if (resource.type === "pulumi:providers:kubernetes" && "kubeconfig" in resource.inputs) {
      Object.assign(resource.inputs, { kubeconfig: target.kubeconfig });
      Object.assign(resource.outputs, { kubeconfig: target.kubeconfig });
    }
    if (!resource.type.startsWith("kubernetes:")) continue;
    const object = withImages(unwrapSecrets(resource.inputs), target.image) as V1StatefulSet;
    if (object.kind === "StatefulSet") await fillVolumes(object, data, target);
    const manager = z.string().parse(resource.outputs.__fieldManager);
    const api = KubernetesObjectApi.makeApiClient(target.config);
    const { metadata } = await api.patch(
      { ...object, apiVersion: String(object.apiVersion), kind: String(object.kind) },
      ...([undefined, undefined, manager, true, PatchStrategy.ServerSideApply] as const),
    );
    Object.assign(resource.outputs, { metadata });
  }
  await rm(data, { recursive: true });
  return state;
}

async function pulumiOf(cwd: string, stack: string, target: RedeployTarget): Promise<PulumiCommand> {
  const { stdout } = await orrery(["env", "--json"], target.env);
  return pulumiCommand(stack, stdout, target.kubeconfig, { cwd, env: { ...process.env, ...target.env } });
}

async function importState(pulumi: PulumiCommand, state: State, settingsFile: string): Promise<void> {
  const { encryptionsalt: salt } = saltSchema.parse(parse(await readFile(settingsFile, "utf8")));
  // The recorded secrets are in plain text. The import encrypts them with the key of this Orrery home.
  const secrets = { type: "passphrase", state: { salt } };
  const file = join(await mkdtemp(join(tmpdir(), "orrery-state-")), "state.json");
  await writeFile(file, JSON.stringify({ ...state, deployment: { ...state.deployment, secrets_providers: secrets } }));
  await pulumi("stack", "import", "--file", file);
  await rm(dirname(file), { recursive: true });
}

const secretMark = "4dabf18193072939515e22adb298388d"; // Pulumi marks each secret in a state file with this key.

/** Returns a value from a state file with each secret replaced by its plain text. */
function unwrapSecrets(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(unwrapSecrets);
  if (typeof value !== "object" || value === null) return value;
  if (secretMark in value) return JSON.parse(z.object({ plaintext: z.string() }).parse(value).plaintext);
  return Object.fromEntries(Object.entries(value).map(([key, field]) => [key, unwrapSecrets(field)]));
}

const withImages = (object: unknown, image: RedeployTarget["image"]): unknown =>
  JSON.parse(JSON.stringify(object).replace(/orrery\.dev\/([\w-]+):[0-9a-f]+/g, (_, name: string) => image(name)));

/** Creates the volumes that the pods of a StatefulSet will use, and copies the recorded data to them. */
async function fillVolumes({ metadata, spec }: V1StatefulSet, data: string, target: RedeployTarget): Promise<void> {
  const namespace = metadata?.namespace ?? "";
  const api = target.config.makeApiClient(CoreV1Api);
  for (const folder of await readdir(data)) {
    const [, claim = ""] = folder.split("_");
    const template = spec?.volumeClaimTemplates?.find((candidate) =>
      claim.startsWith(`${candidate.metadata?.name}-${metadata?.name}-`),
    );
    if (template?.spec === undefined) continue;
    await api.createNamespacedPersistentVolumeClaim({
      namespace,
      body: { metadata: { name: claim, labels: spec?.selector.matchLabels ?? {} }, spec: template.spec },
    });
    const pod = `${claim}-first`; // A volume is provisioned only when its first consumer exists.
    await api.createNamespacedPod({ namespace, body: firstConsumer(pod, claim, target.image("shell")) });
    const readClaim = async () => await api.readNamespacedPersistentVolumeClaim({ name: claim, namespace });
    const { spec: found } = await eventually(
      `volume of ${claim}`,
      readClaim,
      (current) => current.status?.phase === "Bound",
    );
    const volume = join(target.volumes, `${namespace}_${claim}_${found?.volumeName}`);
    await cp(join(data, folder), volume, { recursive: true });
    await run("chown", ["--recursive", "65532:65532", volume]);
    await api.deleteNamespacedPod({ name: pod, namespace, gracePeriodSeconds: 1 });
  }
}

const firstConsumer = (name: string, claimName: string, image: string) => ({
  metadata: { name },
  spec: {
    automountServiceAccountToken: false,
    securityContext: {
      runAsNonRoot: true,
      runAsUser: 65_532,
      fsGroup: 65_532,
      seccompProfile: { type: "RuntimeDefault" },
    },
    containers: [
      {
        name,
        image,
        command: ["/bin/busybox", "sleep", "infinity"],
        securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } },
        resources: { requests: { cpu: "1m", memory: "8Mi" }, limits: { cpu: "100m", memory: "16Mi" } },
        volumeMounts: [{ name: "data", mountPath: "/data" }],
      },
    ],
    volumes: [{ name: "data", persistentVolumeClaim: { claimName } }],
  },
});
