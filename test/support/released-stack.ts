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
import { execute, orrery } from "./cli.ts";
import { recorded, recordedPath } from "./releases.ts";

/** Place where a recorded stack is deployed again. */
export interface Place {
  readonly config: KubeConfig;
  readonly kubeconfig: string;
  /** Folder with the volumes of the cluster. */
  readonly volumes: string;
  readonly env: NodeJS.ProcessEnv;
  /** Today's image of a name. */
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

/**
 * Deploys a stack as a release left it: its objects, the data on its volumes, and its state. Only the images are today's,
 * since old ones would have to be compiled.
 */
export async function deployReleased(release: string, name: string, place: Place): Promise<void> {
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
    if (resource.type === "pulumi:providers:kubernetes") {
      Object.assign(resource.inputs, { kubeconfig: place.kubeconfig });
      Object.assign(resource.outputs, { kubeconfig: place.kubeconfig });
    }
    if (!resource.type.startsWith("kubernetes:")) continue;
    const object = withImages(withoutMarks(resource.inputs), place.image) as V1StatefulSet;
    if (object.kind === "StatefulSet") await fillVolumes(object, data, place);
    const manager = z.string().parse(resource.outputs.__fieldManager);
    const api = KubernetesObjectApi.makeApiClient(place.config);
    const { metadata } = await api.patch(
      { ...object, apiVersion: String(object.apiVersion), kind: String(object.kind) },
      ...([undefined, undefined, manager, true, PatchStrategy.ServerSideApply] as const),
    );
    Object.assign(resource.outputs, { metadata });
  }
  await rm(data, { recursive: true });
  await restoreStack(release, name, state, place.env);
}

/** Makes the stack with the settings and the state that it had. */
async function restoreStack(
  release: string,
  name: string,
  state: z.output<typeof stateSchema>,
  env: NodeJS.ProcessEnv,
): Promise<void> {
  const made = await orrery(["init", recordedPath(release, `stacks/${name}/${name}.json`)], env);
  if (made.code !== 0) throw new Error(made.stderr);
  const variables = JSON.parse((await orrery(["env", "--json"], env)).stdout);
  const settings = await recorded(release, `stacks/${name}/settings.json.gz`, settingsSchema);
  const pulumi = async (...args: string[]): Promise<void> => {
    const { code, stderr } = await execute("pulumi", [...args, "--stack", `${name}-local`], {
      env: { ...env, ...variables },
    });
    if (code !== 0) throw new Error(`pulumi ${args[0]} ${args[1]}: ${stderr}`);
  };
  await pulumi("config", "set", "--secret", "orrery:rootSecret", settings["orrery:rootSecret"]?.value ?? "");
  const { encryptionsalt: salt } = saltSchema.parse(parse(await readFile(`stacks/Pulumi.${name}-local.yaml`, "utf8")));
  const secrets = { type: "passphrase", state: { salt } }; // the record's secrets are in plain text; they get this home's key
  const file = join(await mkdtemp(join(tmpdir(), "orrery-state-")), "state.json");
  await writeFile(file, JSON.stringify({ ...state, deployment: { ...state.deployment, secrets_providers: secrets } }));
  await pulumi("stack", "import", "--file", file);
  await rm(dirname(file), { recursive: true });
}

const secretMark = "4dabf18193072939515e22adb298388d"; // Pulumi's, beside the value of each secret

/** A value of a state with its secrets as they are. */
function withoutMarks(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutMarks);
  if (typeof value !== "object" || value === null) return value;
  if (secretMark in value) return JSON.parse(z.object({ plaintext: z.string() }).parse(value).plaintext);
  return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, withoutMarks(one)]));
}

const withImages = (object: unknown, image: Place["image"]): unknown =>
  JSON.parse(JSON.stringify(object).replace(/orrery\.dev\/([\w-]+):[0-9a-f]+/g, (_, name: string) => image(name)));

/** Makes the volumes that members of a StatefulSet will find, and puts the recorded data on them. */
async function fillVolumes({ metadata, spec }: V1StatefulSet, data: string, place: Place): Promise<void> {
  const namespace = metadata?.namespace ?? "";
  const api = place.config.makeApiClient(CoreV1Api);
  for (const folder of await readdir(data)) {
    const [, claim = ""] = folder.split("_");
    const template = spec?.volumeClaimTemplates?.find((one) =>
      claim.startsWith(`${one.metadata?.name}-${metadata?.name}-`),
    );
    if (template?.spec === undefined) continue;
    await api.createNamespacedPersistentVolumeClaim({
      namespace,
      body: { metadata: { name: claim, labels: spec?.selector.matchLabels ?? {} }, spec: template.spec },
    });
    const pod = `${claim}-first`; // a volume is made for the first pod that wants it
    await api.createNamespacedPod({ namespace, body: firstUser(pod, claim, place.image("shell")) });
    const bound = async () => await api.readNamespacedPersistentVolumeClaim({ name: claim, namespace });
    const { spec: found } = await eventually(`volume of ${claim}`, bound, (one) => one.status?.phase === "Bound");
    const volume = join(place.volumes, `${namespace}_${claim}_${found?.volumeName}`);
    await cp(join(data, folder), volume, { recursive: true });
    await run("chown", ["--recursive", "65532:65532", volume]);
    await api.deleteNamespacedPod({ name: pod, namespace, gracePeriodSeconds: 1 });
  }
}

const firstUser = (name: string, claimName: string, image: string) => ({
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
