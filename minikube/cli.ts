import { z } from "zod";
import { EnvironmentError } from "../schema/errors.ts";
import {
  type ExecOptions,
  type ExecResult,
  exec,
  missingProgramHandler,
  tail,
  tryParseJson,
} from "../toolchain/exec.ts";
import { findMinikube } from "./executable.ts";
import { type MinikubeOptions, megabytes } from "./options.ts";

const throwMinikubeMissing = missingProgramHandler(
  "minikube is not on PATH.",
  "Install it: https://minikube.sigs.k8s.io/docs/start",
);
const minikube = async (args: readonly string[], options: ExecOptions): Promise<ExecResult> =>
  await exec((await findMinikube()) ?? "minikube", args, options).catch(throwMinikubeMissing);

/**
 * The addons that Orrery enables in every cluster: Ingress for web apps, a volume provisioner, and a default
 * StorageClass.
 */
export const addons = ["ingress", "storage-provisioner", "default-storageclass"] as const;

const profileSchema = z
  .object({
    Name: z.string(),
    Status: z.string().default(""),
    Config: z
      .object({
        Driver: z.string().default(""),
        CPUs: z.number().optional(),
        Memory: z.number().optional(),
        DiskSize: z.number().optional(),
        KubernetesConfig: z.object({ KubernetesVersion: z.string().optional() }).optional(),
        Nodes: z.array(z.unknown()).nullish(),
      })
      .nullish(),
  })
  .transform(({ Name, Status, Config }) => ({
    name: Name,
    driver: Config?.Driver ?? "",
    running: Status === "Running" || Status === "OK", // The status name changed in v1.33.
    /**
     * The options that the profile was created with, as `--target-option` strings with sizes in megabytes. Values that
     * minikube does not report are omitted.
     */
    made: stringifyDefinedValues({
      cpus: Config?.CPUs,
      memory: Config?.Memory && `${Config.Memory}mb`,
      disk: Config?.DiskSize && `${Config.DiskSize}mb`,
      nodes: Config?.Nodes?.length,
      kubernetes: Config?.KubernetesConfig?.KubernetesVersion,
    }),
  }));

const stringifyDefinedValues = (
  values: Readonly<Record<string, string | number | undefined>>,
): Record<string, string> =>
  Object.fromEntries(Object.entries(values).flatMap(([key, value]) => (value ? [[key, String(value)]] : [])));

/** A profile as reported by `minikube profile list`. `valid` is false if its files are damaged. */
export type Profile = z.output<typeof profileSchema> & { readonly valid: boolean };

const profilesSchema = z.object({
  valid: z.array(profileSchema).nullish(),
  invalid: z.array(profileSchema).nullish(),
});
// `Status` is absent if there is no profile.
const addonsSchema = z.record(z.string(), z.object({ Status: z.string().optional() }));
const imagesSchema = z.array(z.object({ repoTags: z.array(z.string()).nullish() })).nullable();
/** One line of `--output=json`, which is a CloudEvent (see pkg/minikube/out/register in kubernetes/minikube). */
const eventSchema = z.object({ type: z.string(), data: z.record(z.string(), z.string()) });

/**
 * Returns the minikube version.
 *
 * @throws EnvironmentError if minikube is not installed
 */
export async function version(): Promise<string> {
  const text = await runMinikubeOrThrow(["version", "--output=json"]);
  return parseMinikubeOutput(z.object({ minikubeVersion: z.string() }), text, "version").minikubeVersion;
}

export async function profiles(signal?: AbortSignal): Promise<Profile[]> {
  const text = await runMinikubeOrThrow(["profile", "list", "--output=json"], signal);
  const { valid, invalid } = parseMinikubeOutput(profilesSchema, text, "profile list");
  return [
    ...(valid ?? []).map((profile) => ({ ...profile, valid: true })),
    ...(invalid ?? []).map((profile) => ({ ...profile, valid: false })),
  ];
}

/**
 * Thrown if minikube cannot start a cluster. It carries minikube's message and reason IDs (see pkg/minikube/reason in
 * kubernetes/minikube).
 */
export class StartFailure extends Error {
  readonly ids: readonly string[];
  constructor(ids: readonly string[], message: string) {
    super(message);
    this.name = "StartFailure";
    this.ids = ids;
  }
}

/**
 * Creates or starts the cluster of a profile.
 *
 * @param onStep Called with the description of each startup step
 * @throws StartFailure if minikube fails
 */
export async function start(
  options: MinikubeOptions,
  isNew: boolean,
  onStep: (text: string) => void,
  signal?: AbortSignal,
): Promise<void> {
  const reasons: Record<string, string>[] = [];
  const onLine = (line: string) => {
    const event = readEvent(line);
    if (event?.type.endsWith(".step") && event.data.message) onStep(event.data.message.trim());
    // Error events without an exit code are only hints and decoration. With --force, minikube continues after an error,
    // so there may be several.
    if (event?.type.endsWith(".error") && event.data.exitcode) reasons.push(event.data);
  };
  const result = await minikube(startArgs(options, isNew), { signal, onLine });
  if (result.code === 0) return;
  const messages = reasons.flatMap(({ message = "", advice = "" }) => [message, advice.includes("{{") ? "" : advice]);
  throw new StartFailure(
    reasons.flatMap(({ name }) => name || []),
    [...new Set(messages.map((text) => text.trim()).filter(Boolean))].join(" ") || tail(result),
  );
}

/** Returns the arguments of `minikube start` for these options. */
export function startArgs(options: MinikubeOptions, isNew: boolean): string[] {
  return [
    "start",
    `--profile=${options.profile}`,
    "--driver=docker",
    ...(process.getuid?.() === 0 ? ["--force"] : []), // Without --force, minikube rejects the Docker driver for root.
    // The default runtime, Docker Engine, does not report resized containers. An existing profile cannot change its runtime.
    ...(isNew ? ["--container-runtime=containerd"] : []),
    "--output=json",
    `--cpus=${options.cpus}`,
    `--memory=${megabytes(options.memory)}mb`,
    `--disk-size=${megabytes(options.disk)}mb`,
    `--nodes=${options.nodes}`,
    `--cni=${options.cni}`,
    `--addons=${addons.join(",")}`,
    "--feature-gates=MaxUnavailableStatefulSet=true",
    "--keep-context=true",
    "--wait=all",
    ...(options.kubernetes === undefined ? [] : [`--kubernetes-version=${options.kubernetes}`]),
    ...(options.mount === undefined ? [] : ["--mount", `--mount-string=${options.mount}`]),
  ];
}

export async function deleteProfile(profile: string): Promise<void> {
  await runMinikubeOrThrow(["delete", `--profile=${profile}`]);
}

/** Returns the names of the enabled addons. */
export async function enabledAddons(profile: string): Promise<string[]> {
  const text = await runMinikubeOrThrow(["addons", "list", "--output=json", `--profile=${profile}`]);
  const all = Object.entries(parseMinikubeOutput(addonsSchema, text, "addons list"));
  return all.filter(([, addon]) => addon.Status === "enabled").map(([name]) => name);
}

export async function enableAddon(profile: string, addon: string, signal?: AbortSignal): Promise<void> {
  await runMinikubeOrThrow(["addons", "enable", addon, `--profile=${profile}`], signal);
}

/** Returns the references of the images on the cluster's nodes. */
export async function images(profile: string): Promise<Set<string>> {
  const text = await runMinikubeOrThrow(["image", "ls", "--format=json", `--profile=${profile}`]);
  return new Set((parseMinikubeOutput(imagesSchema, text, "image ls") ?? []).flatMap((image) => image.repoTags ?? []));
}

export async function loadImage(profile: string, archive: string, signal?: AbortSignal): Promise<void> {
  await runMinikubeOrThrow(["image", "load", archive, `--profile=${profile}`], signal);
}

async function runMinikubeOrThrow(args: readonly string[], signal?: AbortSignal): Promise<string> {
  const result = await minikube(args, { signal });
  if (result.code !== 0) throw minikubeCommandError(args, result);
  return result.stdout;
}

/** Matches the prefix of a failure reason in minikube's output. A box with hints may follow the reason. */
const exitReasonPrefix = /Exiting due to \w+: /;

function minikubeCommandError(args: readonly string[], result: ExecResult): EnvironmentError {
  const [, reason] = result.stderr.split(exitReasonPrefix);
  return new EnvironmentError(
    `minikube ${args.join(" ")} exited with ${result.code}: ${reason?.trim().split("\n", 1)[0] ?? tail(result)}`,
    "`minikube logs` shows details; `minikube delete` removes a damaged profile.",
  );
}

function parseMinikubeOutput<Schema extends z.ZodType>(schema: Schema, text: string, what: string): z.output<Schema> {
  const parsed = schema.safeParse(tryParseJson(text));
  if (parsed.success) return parsed.data;
  throw new EnvironmentError(
    `minikube ${what} returned unexpected output: ${text.trim().slice(0, 200) || "nothing"}.`,
    "Use minikube v1.32 or later.",
    { cause: parsed.error },
  );
}

function readEvent(line: string): z.output<typeof eventSchema> | undefined {
  return eventSchema.safeParse(tryParseJson(line)).data;
}
