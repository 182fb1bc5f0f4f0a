import { LaunchTemplate } from "@pulumi/aws/ec2/launchTemplate.js";
import { Repository } from "@pulumi/aws/ecr/repository.js";
import { Addon } from "@pulumi/aws/eks/addon.js";
import { Cluster } from "@pulumi/aws/eks/cluster.js";
import { NodeGroup } from "@pulumi/aws/eks/nodeGroup.js";
import { OpenIdConnectProvider } from "@pulumi/aws/iam/openIdConnectProvider.js";
import { Role } from "@pulumi/aws/iam/role.js";
import { RolePolicyAttachment } from "@pulumi/aws/iam/rolePolicyAttachment.js";
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { repositoryNameOf } from "./image-contexts.ts";
import { EksIngress } from "./ingress.ts";
import type { EksNetwork } from "./network.ts";
import type { AddonVersions, ClusterPlan } from "./plan.ts";
import { type ClusterSettings, nodeArchitectureOf, tagsOf } from "./settings.ts";

/** The name of the StorageClass that experiments use. */
export const storageClass = "gp3";
const managedPolicy = ({ partition }: ClusterScope, name: string) => `arn:${partition}:iam::aws:policy/${name}`;
const csiAccount = "system:serviceaccount:kube-system:ebs-csi-controller-sa";

export interface EksClusterArgs extends Pick<ClusterPlan, "partition" | "version" | "support"> {
  readonly settings: ClusterSettings;
  /** The versions of the add-ons that fit `version`. */
  readonly addons: AddonVersions;
  readonly network: EksNetwork;
  /** The names of the images that need an ECR repository. */
  readonly images: readonly string[];
  /** A hook that runs before the EBS CSI driver is deleted. It can throw to block the deletion. */
  readonly beforeDeletion?: pulumi.ResourceHook | undefined;
}

/**
 * An EKS cluster with nodes, volumes and image repositories.
 *
 * It creates: the control plane, whose API is reachable from the VPC and from the `apiAccess` ranges; one managed node
 * group on private subnets with encrypted disks and IMDSv2; the add-ons for networking (with NetworkPolicy
 * enforcement), DNS, kube-proxy and EBS volumes, the last with a dedicated IAM role through OIDC; an encrypted default
 * StorageClass that deletes released volumes; an optional ingress controller ({@link EksIngress}); and an ECR
 * repository per image. Cost: see cost.ts.
 *
 * ```ts
 * const args = {settings, network, ...plan, addons, images: ["kv", "driver"]};
 * const cluster = new EksCluster("cluster", args, {provider: aws});
 * ```
 */
export class EksCluster extends pulumi.ComponentResource {
  readonly kubeconfig: pulumi.Output<string>;
  readonly repositories: Readonly<Record<string, pulumi.Output<string>>>;
  /** The DNS name at which web apps are served. It is absent if `ingressAccess` is empty. */
  readonly ingress?: pulumi.Output<string>;

  constructor(name: string, args: EksClusterArgs, opts?: pulumi.ComponentResourceOptions) {
    super("orrery:eks:EksCluster", name, {}, opts);
    const scope: ClusterScope = { name, ...args, parent: this };
    const controlPlane = createControlPlane(scope);
    const network = createAddon(scope, controlPlane, "vpc-cni", [], {
      // This add-on is created before the nodes, so that no pod starts without NetworkPolicy enforcement.
      configurationValues: JSON.stringify({ enableNetworkPolicy: "true" }),
    });
    const nodes = createNodes(scope, controlPlane, [network]);
    for (const addon of ["coredns", "kube-proxy"] as const) createAddon(scope, controlPlane, addon, [nodes]);
    const volumes = createVolumeDriver(scope, controlPlane, nodes);
    this.kubeconfig = kubeconfigOf(args.settings, controlPlane);
    const kubernetes = new k8s.Provider(`${name}-kubernetes`, { kubeconfig: this.kubeconfig }, { parent: this });
    createStorageClass(scope, kubernetes, [nodes, volumes]);
    if (args.settings.ingressAccess.length > 0) {
      const options = { parent: this, provider: kubernetes };
      this.ingress = new EksIngress(`${name}-ingress`, { settings: args.settings, needed: [nodes] }, options).host;
    }
    this.repositories = createRepositories(scope);
    this.registerOutputs({ kubeconfig: this.kubeconfig, repositories: this.repositories });
  }
}

interface ClusterScope extends EksClusterArgs {
  readonly name: string;
  readonly parent: pulumi.Resource;
}

/** Returns an IAM trust policy that allows only one service or account to assume a role. */
const trustPolicy = (statement: Readonly<Record<string, unknown>>): string =>
  JSON.stringify({ Version: "2012-10-17", Statement: [{ Effect: "Allow", ...statement }] });

/** Creates an IAM role for an AWS service and attaches AWS-managed policies to it. */
function createServiceRole(scope: ClusterScope, name: string, service: string, policies: readonly string[]) {
  const { parent } = scope;
  const role = new Role(
    `${name}-role`,
    { assumeRolePolicy: trustPolicy({ Action: "sts:AssumeRole", Principal: { Service: service } }) },
    { parent },
  );
  const attached = policies.map(
    (policy) =>
      new RolePolicyAttachment(
        `${name}-${policy}`,
        { role: role.name, policyArn: managedPolicy(scope, policy) },
        { parent },
      ),
  );
  return { role, attached };
}

function createControlPlane(scope: ClusterScope): Cluster {
  const { name, settings, network, parent } = scope;
  const { role, attached } = createServiceRole(scope, name, "eks.amazonaws.com", ["AmazonEKSClusterPolicy"]);
  return new Cluster(
    name,
    {
      name: settings.name,
      version: scope.version,
      // With STANDARD, EKS upgrades the control plane when standard support ends.
      upgradePolicy: { supportType: scope.support },
      roleArn: role.arn,
      accessConfig: { authenticationMode: "API", bootstrapClusterCreatorAdminPermissions: true },
      kubernetesNetworkConfig: { serviceIpv4Cidr: "172.20.0.0/16" }, // This must match `serviceCidr` in target.ts.
      vpcConfig: {
        subnetIds: [...network.controlSubnets],
        endpointPrivateAccess: true,
        endpointPublicAccess: settings.apiAccess.length > 0,
        ...(settings.apiAccess.length > 0 ? { publicAccessCidrs: settings.apiAccess } : {}),
      },
    },
    {
      parent,
      dependsOn: [...attached, ...network.ready],
      // EKS cannot move a control plane to other zones, and earlier Orrery versions put it into the node subnets.
      ignoreChanges: ["vpcConfig.subnetIds"],
    },
  );
}

function createNodes(scope: ClusterScope, cluster: Cluster, needed: readonly pulumi.Resource[]): NodeGroup {
  const { settings, network, parent } = scope;
  const name = `${scope.name}-nodes`;
  const { role, attached } = createServiceRole(scope, name, "ec2.amazonaws.com", [
    "AmazonEKSWorkerNodePolicy",
    "AmazonEKS_CNI_Policy",
    "AmazonEC2ContainerRegistryPullOnly",
  ]);
  const isArm = nodeArchitectureOf(settings) === "arm64";
  // The tags of a node cannot change without replacing it, and an outdated lifetime could get it deleted.
  const { "orrery.dev/ttl": _, ...tags } = tagsOf(settings);
  const template = new LaunchTemplate(
    `${name}-template`,
    {
      blockDeviceMappings: [
        {
          deviceName: "/dev/xvda",
          ebs: { volumeSize: settings.disk, volumeType: "gp3", encrypted: "true", deleteOnTermination: "true" },
        },
      ],
      // This prevents pods from using the node's IAM role.
      metadataOptions: { httpTokens: "required", httpPutResponseHopLimit: 1 },
      tagSpecifications: ["instance", "volume", "network-interface"].map((resourceType) => ({
        resourceType,
        tags, // Resources created from a launch template do not get the provider's default tags.
      })),
    },
    // Every new version of the template replaces all nodes.
    { parent, ignoreChanges: ["tagSpecifications"] },
  );
  return new NodeGroup(
    name,
    {
      clusterName: cluster.name,
      version: cluster.version,
      nodeRoleArn: role.arn,
      subnetIds: [...network.privateSubnets],
      instanceTypes: settings.instanceTypes,
      amiType: isArm ? "AL2023_ARM_64_STANDARD" : "AL2023_x86_64_STANDARD",
      launchTemplate: { id: template.id, version: template.latestVersion.apply(String) },
      scalingConfig: { minSize: settings.nodes, desiredSize: settings.nodes, maxSize: settings.nodes },
    },
    { parent, dependsOn: [...attached, ...network.ready, ...needed] },
  );
}

function createAddon(
  { name, addons, parent }: ClusterScope,
  cluster: Cluster,
  addonName: keyof AddonVersions,
  needed: readonly pulumi.Resource[],
  settings: { readonly configurationValues?: string; readonly serviceAccountRoleArn?: pulumi.Output<string> } = {},
  hooks: pulumi.ResourceHookBinding = {},
): Addon {
  const options = { parent, dependsOn: [...needed], hooks };
  const conflicts = { resolveConflictsOnCreate: "OVERWRITE", resolveConflictsOnUpdate: "OVERWRITE" };
  return new Addon(
    `${name}-${addonName}`,
    { clusterName: cluster.name, addonName, addonVersion: addons[addonName], ...conflicts, ...settings },
    options,
  );
}

/**
 * Creates the EBS CSI driver add-on. It depends on its role policy, so that it can still delete volumes during
 * teardown.
 */
function createVolumeDriver(scope: ClusterScope, cluster: Cluster, nodes: NodeGroup): Addon {
  const { role, attached } = createVolumeRole(scope, cluster);
  const hooks = scope.beforeDeletion === undefined ? {} : { beforeDelete: [scope.beforeDeletion] };
  const settings = { serviceAccountRoleArn: role.arn };
  return createAddon(scope, cluster, "aws-ebs-csi-driver", [nodes, attached], settings, hooks);
}

/**
 * Creates the IAM role for the EBS CSI controller's ServiceAccount, which authenticates with cluster-issued tokens
 * (IRSA).
 */
function createVolumeRole(scope: ClusterScope, cluster: Cluster) {
  const { name, parent } = scope;
  // During `pulumi destroy --run-program`, the outputs of a resource that does not exist are undefined.
  const issuer = cluster.identities.apply((identities) => identities?.[0]?.oidcs?.[0]?.issuer ?? "");
  const provider = new OpenIdConnectProvider(
    `${name}-oidc`,
    { url: issuer, clientIdLists: ["sts.amazonaws.com"] },
    { parent },
  );
  const assumeRolePolicy = pulumi.all([issuer, provider.arn]).apply(([url, arn]) => {
    const host = url.replace(/^https:\/\//, "");
    return trustPolicy({
      Action: "sts:AssumeRoleWithWebIdentity",
      Principal: { Federated: arn },
      Condition: { StringEquals: { [`${host}:sub`]: csiAccount, [`${host}:aud`]: "sts.amazonaws.com" } },
    });
  });
  const role = new Role(`${name}-volumes-role`, { assumeRolePolicy }, { parent });
  const policyArn = managedPolicy(scope, "service-role/AmazonEBSCSIDriverPolicy");
  const attached = new RolePolicyAttachment(`${name}-volumes-policy`, { role: role.name, policyArn }, { parent });
  return { role, attached };
}

/** Returns a kubeconfig that contains no secrets. The AWS CLI generates a token for each use. */
function kubeconfigOf({ region }: ClusterSettings, cluster: Cluster): pulumi.Output<string> {
  const authority = cluster.certificateAuthority.apply((found) => found?.data ?? "");
  return pulumi.all([cluster.name, cluster.endpoint, authority]).apply(([name, server, data]) =>
    JSON.stringify({
      apiVersion: "v1",
      kind: "Config",
      clusters: [{ name, cluster: { server, "certificate-authority-data": data } }],
      users: [
        {
          name,
          user: {
            exec: {
              apiVersion: "client.authentication.k8s.io/v1beta1",
              command: "aws",
              args: ["--region", region, "eks", "get-token", "--cluster-name", name, "--output", "json"],
              interactiveMode: "Never",
            },
          },
        },
      ],
      contexts: [{ name, context: { cluster: name, user: name } }],
      "current-context": name,
    }),
  );
}

/**
 * Creates the default StorageClass. It deletes each disk with its claim, so that a destroyed experiment leaves no disks
 * behind.
 */
function createStorageClass(
  { name, settings, parent }: ClusterScope,
  provider: k8s.Provider,
  needed: readonly pulumi.Resource[],
): void {
  const tags = Object.entries(tagsOf(settings)).map(([key, value], index) => [
    `tagSpecification_${index + 1}`,
    `${key}=${value}`,
  ]);
  new k8s.storage.v1.StorageClass(
    `${name}-storage`,
    {
      metadata: {
        name: storageClass,
        annotations: { "storageclass.kubernetes.io/is-default-class": "true" },
      },
      provisioner: "ebs.csi.aws.com",
      parameters: { type: "gp3", encrypted: "true", "csi.storage.k8s.io/fstype": "ext4", ...Object.fromEntries(tags) },
      reclaimPolicy: "Delete",
      volumeBindingMode: "WaitForFirstConsumer", // A disk belongs to one zone, which must be the pod's zone.
      allowVolumeExpansion: true,
    },
    { parent, provider, dependsOn: [...needed] },
  );
}

function createRepositories({ name, settings, images, parent }: ClusterScope): Record<string, pulumi.Output<string>> {
  const repositories = images.map((image) => {
    const repository = new Repository(
      `${name}-image-${image}`,
      {
        name: repositoryNameOf(settings, image),
        // Pods reference images by digest, and a different compiler can produce different binaries from the same
        // sources.
        imageTagMutability: "MUTABLE",
        imageScanningConfiguration: { scanOnPush: true },
        encryptionConfigurations: [{ encryptionType: "AES256" }],
        forceDelete: true,
      },
      { parent },
    );
    return [image, repository.repositoryUrl] as const;
  });
  return Object.fromEntries(repositories);
}
