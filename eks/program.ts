import { getAuthorizationTokenOutput } from "@pulumi/aws/ecr/getAuthorizationToken.js";
import { Provider } from "@pulumi/aws/provider.js";
import type { Region } from "@pulumi/aws/types/enums/index.js";
import * as pulumi from "@pulumi/pulumi";
import { readContexts } from "../images/contexts.ts";
import { fetchAccountInfo } from "./account.ts";
import { requireNoVolumes } from "./aws.ts";
import { EksCluster } from "./cluster.ts";
import { describeCost } from "./cost.ts";
import { PublishedImages, repositoryNames } from "./images.ts";
import { EksNetwork } from "./network.ts";
import { clusterSettingsSchema, tagsOf } from "./settings.ts";

/**
 * The Pulumi program of the cluster stack. It creates one EKS cluster from the `orrery-eks:cluster` configuration
 * object.
 */
const parsed = clusterSettingsSchema.safeParse(new pulumi.Config("orrery-eks").requireObject("cluster"));
if (!parsed.success) {
  const problems = parsed.error.issues.map((issue) => `orrery-eks:cluster.${issue.path.join(".")}: ${issue.message}`);
  throw new pulumi.RunError(problems.join("\n"));
}

await pulumi.log.info(describeCost(parsed.data));
const provider = new Provider("aws", {
  region: parsed.data.region as Region,
  defaultTags: { tags: tagsOf(parsed.data) }, // These tags apply to every resource that supports tags.
});
const { name, region, contexts: folder } = parsed.data;
const contexts = folder === undefined ? [] : await readContexts(folder);
const { zones, partition } = await fetchAccountInfo(parsed.data, { provider });
const network = new EksNetwork("network", { region, zones }, { provider });
const beforeDeletion = new pulumi.ResourceHook("no-volumes-left", () => requireNoVolumes(name, region));
const cluster = new EksCluster(
  "cluster",
  { settings: parsed.data, network, partition, images: repositoryNames(contexts), beforeDeletion },
  { provider },
);

const { repositories } = cluster;
const published =
  folder === undefined
    ? undefined
    : new PublishedImages(
        "images",
        {
          settings: parsed.data,
          repositories,
          login: getAuthorizationTokenOutput({}, { provider }),
          folder,
          contexts,
        },
        { provider },
      );

export const kubeconfig = cluster.kubeconfig;
export const ingress = cluster.ingress;
/** The references of the pushed images, including digests, for use with --image. */
export const images = published?.references;
export { repositories };
