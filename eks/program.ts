import { getAuthorizationTokenOutput } from "@pulumi/aws/ecr/getAuthorizationToken.js";
import { Provider } from "@pulumi/aws/provider.js";
import type { Region } from "@pulumi/aws/types/enums/index.js";
import * as pulumi from "@pulumi/pulumi";
import { readContexts } from "../images/contexts.ts";
import { EnvironmentError, InputError } from "../schema/errors.ts";
import { fetchAccountState, fetchAddonVersions } from "./account.ts";
import { EksCluster } from "./cluster.ts";
import { describeCost } from "./cost.ts";
import { registerVolumeGuard } from "./deletion-guard.ts";
import { checkContexts, repositoryNames } from "./image-contexts.ts";
import { PublishedImages } from "./images.ts";
import { EksNetwork } from "./network.ts";
import { planCluster } from "./plan.ts";
import { parseClusterSettings, tagsOf } from "./settings.ts";

/**
 * The Pulumi program of the cluster stack. It creates one EKS cluster from the `orrery-eks:cluster` configuration
 * object.
 */
const { settings, contexts, provider, plan, addons } = await prepare().catch((error: unknown) => {
  const isExpected = error instanceof InputError || error instanceof EnvironmentError;
  throw isExpected ? new pulumi.RunError(error.message) : error;
});

/** Validates every setting, first alone and then against the account, before any resource exists. */
async function prepare() {
  const settings = parseClusterSettings(new pulumi.Config("orrery-eks").requireObject("cluster"));
  const contexts = settings.contexts === undefined ? [] : await readContexts(settings.contexts);
  checkContexts(settings, settings.contexts ?? "", contexts);
  const provider = new Provider("aws", {
    region: settings.region as Region,
    defaultTags: { tags: tagsOf(settings) }, // These tags apply to every resource that supports tags.
  });
  const plan = planCluster(settings, await fetchAccountState(settings, { provider }));
  return { settings, contexts, provider, plan, addons: await fetchAddonVersions(plan.version, { provider }) };
}

await pulumi.log.info(describeCost(settings, plan));
const { region, contexts: folder } = settings;
const network = new EksNetwork("network", { region, ...plan }, { provider });
const beforeDeletion = await registerVolumeGuard();
const cluster = new EksCluster(
  "cluster",
  { settings, network, ...plan, addons, images: repositoryNames(contexts), beforeDeletion },
  { provider },
);

const { repositories } = cluster;
const published =
  folder === undefined
    ? undefined
    : new PublishedImages(
        "images",
        {
          settings,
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
