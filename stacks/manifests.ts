import { stringify } from "yaml";
import { type RenderedResource, withoutSecrets } from "./render.ts";

/** A generated file, with its path relative to the output folder. */
export interface RenderedFile {
  readonly path: string;
  readonly text: string;
}

/** The kinds that must be applied before all others, in order. */
const applyFirstKinds = ["Namespace", "StorageClass", "ServiceAccount", "Role", "ClusterRole", "Secret", "ConfigMap"];

/** Whether secret values are masked, so that the output is safe to show, or included, so that it can be applied. */
export type SecretHandling = "left out" | "written";

/** Renders the Kubernetes objects of a resource graph as a multi-document YAML stream. */
export function manifests(resources: readonly RenderedResource[], secrets: SecretHandling = "left out"): string {
  return kubernetesObjects(resources)
    .map((resource) => objectText(resource, secrets))
    .join("---\n");
}

/**
 * Renders a Kustomize base: one file per object, and a kustomization.yaml that lists them. Secrets become
 * secretGenerator entries that read `secrets/<name>/<key>`. If secret values are left out, the user must provide those
 * files.
 */
export function kustomization(
  resources: readonly RenderedResource[],
  secretValues: SecretHandling = "left out",
): RenderedFile[] {
  const objects = kubernetesObjects(resources);
  const files = objects
    .filter((resource) => resource.inputs.kind !== "Secret")
    .map((resource) => ({
      path: fileName(resource),
      text: objectText(resource, "left out"),
    }));
  const secrets = objects.filter((resource) => resource.inputs.kind === "Secret").map(secretGenerator);
  const kustomization = {
    apiVersion: "kustomize.config.k8s.io/v1beta1",
    kind: "Kustomization",
    resources: files.map((file) => file.path),
    ...(secrets.length > 0 ? { generatorOptions: { disableNameSuffixHash: true }, secretGenerator: secrets } : {}),
  };
  return [
    { path: "kustomization.yaml", text: stringify(kustomization, kubernetesYamlOptions) },
    ...files,
    ...(secretValues === "written" ? objects.flatMap(secretFiles) : []),
  ];
}

/** Kubernetes tools parse YAML 1.1, so strings such as `off`, `yes` and `0o644` must be quoted. */
const kubernetesYamlOptions = { compat: "yaml-1.1" } as const;

const objectText = (resource: RenderedResource, secrets: SecretHandling): string =>
  stringify(secrets === "written" ? resource.inputs : withoutSecrets(resource), {
    ...kubernetesYamlOptions,
    sortMapEntries: true,
  });

function secretGenerator({ inputs }: RenderedResource): unknown {
  const { name, namespace, labels } = metadataOf(inputs);
  const keys = Object.keys({ ...(inputs.data as object), ...(inputs.stringData as object) }).sort();
  return {
    name,
    ...(namespace === undefined ? {} : { namespace }),
    ...(labels === undefined ? {} : { options: { labels } }),
    files: keys.map((key) => `${key}=secrets/${name}/${key}`),
  };
}

/** Returns a Secret's values as files at the paths that {@link secretGenerator} refers to. */
function secretFiles({ inputs }: RenderedResource): RenderedFile[] {
  if (inputs.kind !== "Secret") return [];
  const { name } = metadataOf(inputs);
  const texts = Object.entries((inputs.stringData ?? {}) as Readonly<Record<string, string>>);
  const encoded = Object.entries((inputs.data ?? {}) as Readonly<Record<string, string>>);
  const decoded = encoded.map(([key, value]) => [key, Buffer.from(value, "base64").toString()] as const);
  return [...decoded, ...texts].map(([key, text]) => ({ path: `secrets/${name}/${key}`, text }));
}

/** Settings of {@link operatorStack}. */
export interface OperatorStackSettings {
  /** Stack name, e.g. `kv-eks`. */
  readonly stack: string;
  /** The Git repository that holds the project. `branch` is the branch to deploy. */
  readonly repository: string;
  readonly branch: string;
  /** The stack configuration, without the `orrery:` prefix. It must not contain secret values. */
  readonly config: Readonly<Record<string, string | undefined>>;
  readonly namespace: string;
}

/**
 * Renders a `Stack` for version 2 of the Pulumi Kubernetes Operator, with the ServiceAccount for its workspace pod. The
 * operator runs the same program as `pulumi up`, and reads the root secret and the passphrase from the Secret
 * `<stack>-pulumi`.
 *
 * The fields follow the `pulumi.com/v1` Stack of pulumi/pulumi-kubernetes-operator.
 */
export function operatorStack(settings: OperatorStackSettings): string {
  const { stack, namespace } = settings;
  const labels = { "app.kubernetes.io/part-of": "orrery", "app.kubernetes.io/instance": stack };
  const account = `${stack}-pulumi`;
  const fromSecret = (key: string) => ({ type: "Secret", secret: { name: account, key } });
  const objects = [
    { apiVersion: "v1", kind: "ServiceAccount", metadata: { name: account, namespace, labels } },
    {
      apiVersion: "rbac.authorization.k8s.io/v1",
      kind: "ClusterRoleBinding",
      metadata: { name: `${namespace}-${account}`, labels },
      roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "cluster-admin" },
      subjects: [{ kind: "ServiceAccount", name: account, namespace }],
    },
    {
      apiVersion: "pulumi.com/v1",
      kind: "Stack",
      metadata: { name: stack, namespace, labels },
      spec: {
        stack,
        projectRepo: settings.repository,
        branch: settings.branch,
        serviceAccountName: account,
        destroyOnFinalize: true,
        refresh: true,
        config: Object.fromEntries(Object.entries(settings.config).map(([key, value]) => [`orrery:${key}`, value])),
        secretsRef: { "orrery:rootSecret": fromSecret("rootSecret") },
        envRefs: {
          PULUMI_CONFIG_PASSPHRASE: fromSecret("passphrase"),
          PULUMI_BACKEND_URL: fromSecret("backend"),
        },
      },
    },
  ];
  return objects.map((object) => stringify(object, kubernetesYamlOptions)).join("---\n");
}

/**
 * Returns the Kubernetes objects in an order in which they can be applied. Objects that Pulumi would auto-name get
 * their logical name.
 */
function kubernetesObjects(resources: readonly RenderedResource[]): RenderedResource[] {
  const rank = ({ inputs }: RenderedResource) => {
    const at = applyFirstKinds.indexOf(String(inputs.kind));
    return at < 0 ? applyFirstKinds.length : at;
  };
  return resources
    .filter((resource) => resource.type.startsWith("kubernetes:"))
    .map((resource) => {
      const metadata = { name: resource.name, ...(resource.inputs.metadata as object | undefined) };
      return { ...resource, inputs: { ...resource.inputs, metadata } };
    })
    .sort((left, right) => rank(left) - rank(right));
}

const metadataOf = (inputs: RenderedResource["inputs"]) =>
  inputs.metadata as { readonly name: string; readonly namespace?: string; readonly labels?: unknown };

function fileName(resource: RenderedResource): string {
  return `${String(resource.inputs.kind).toLowerCase()}-${metadataOf(resource.inputs).name}.yaml`;
}
