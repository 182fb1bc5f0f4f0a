import { Provider } from "@pulumi/aws/provider.js";
import type { Region } from "@pulumi/aws/types/enums/index.js";
import { EksCluster } from "../eks/cluster.ts";
import { EksNetwork } from "../eks/network.ts";
import { type AccountState, type AddonVersions, addonNames, planCluster } from "../eks/plan.ts";
import { type ClusterSettings, clusterSettingsSchema, tagsOf } from "../eks/settings.ts";
import { type RenderedResource, render } from "../stacks/render.ts";

const sampleSettings = clusterSettingsSchema.parse({
  region: "eu-west-1",
  owner: "sample",
  ttl: "8h",
  apiAccess: ["203.0.113.0/24"],
  ingressAccess: ["203.0.113.0/24"],
});

/** Returns an account in which nothing exists yet, and every requested instance type is available. */
export const sampleAccount = ({ instanceTypes }: ClusterSettings): AccountState => ({
  partition: "aws",
  zones: ["a", "b", "c"],
  offerings: instanceTypes.flatMap((type) => ["a", "b", "c"].map((zone) => ({ type, zone }))),
  versions: [
    { version: "1.34", isDefault: false, status: "EXTENDED_SUPPORT" },
    { version: "1.35", isDefault: true, status: "STANDARD_SUPPORT" },
    { version: "1.36", isDefault: false, status: "STANDARD_SUPPORT" },
  ],
  cluster: undefined,
  publicSubnets: [],
});

const sampleAddons = (version: string) =>
  Object.fromEntries(addonNames.map((name) => [name, `v${version}.0-eksbuild.1`])) as AddonVersions;

/** Returns mock values for the AWS outputs that other resources use as inputs. */
const mockOutputs = (type: string): Record<string, unknown> => ({
  arn: `arn:aws:sample:${type}`,
  ...(type === "aws:eks/cluster:Cluster"
    ? {
        endpoint: "https://sample.eks.amazonaws.com",
        identities: [{ oidcs: [{ issuer: "https://oidc.sample.eks.amazonaws.com/id/SAMPLE" }] }],
        certificateAuthority: { data: "c2FtcGxl" },
      }
    : {}),
});

/**
 * Renders every resource that `eks/program.ts` creates for an EKS cluster. The default settings enable all optional
 * parts.
 */
export async function clusterGraph(
  settings: ClusterSettings = sampleSettings,
  account: AccountState = sampleAccount(settings),
): Promise<RenderedResource[]> {
  return await render(() => {
    const provider = new Provider("aws", {
      region: settings.region as Region,
      defaultTags: { tags: tagsOf(settings) },
    });
    const plan = planCluster(settings, account);
    const network = new EksNetwork("network", { region: settings.region, ...plan }, { provider });
    const addons = sampleAddons(plan.version);
    new EksCluster("cluster", { settings, network, ...plan, addons, images: ["driver"] }, { provider });
  }, mockOutputs);
}
