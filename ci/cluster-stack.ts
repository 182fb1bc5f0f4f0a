import { Provider } from "@pulumi/aws/provider.js";
import type { Region } from "@pulumi/aws/types/enums/index.js";
import { EksCluster } from "../eks/cluster.ts";
import { EksNetwork } from "../eks/network.ts";
import { type ClusterSettings, clusterSettingsSchema, tagsOf } from "../eks/settings.ts";
import { type RenderedResource, render } from "../stacks/render.ts";

const sampleSettings = clusterSettingsSchema.parse({
  region: "eu-west-1",
  owner: "sample",
  ttl: "8h",
  apiAccess: ["203.0.113.0/24"],
  ingressAccess: ["203.0.113.0/24"],
});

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
export async function clusterGraph(settings: ClusterSettings = sampleSettings): Promise<RenderedResource[]> {
  return await render(() => {
    const provider = new Provider("aws", {
      region: settings.region as Region,
      defaultTags: { tags: tagsOf(settings) },
    });
    const { region, zones = ["a", "b"] } = settings;
    const network = new EksNetwork("network", { region, zones }, { provider });
    new EksCluster("cluster", { settings, network, partition: "aws", images: ["driver"] }, { provider });
  }, mockOutputs);
}
