import type { CoreV1Event, V1Container, V1Pod } from "@kubernetes/client-node";
import { podShell } from "../../../schema/run/spec.ts";

/**
 * Permanent registry errors, as containerd, Docker and CRI-O report them. Other errors, such as timeouts, may be
 * transient.
 */
const permanentPullErrors =
  /(: |^)(not found|manifest unknown|name unknown|pull access denied|denied|unauthorized|authentication required|no basic auth credentials|invalid reference format|40[134]\b)/i;
/** Docker Hub's rate limit lasts for hours, unlike the HTTP 429 of other registries. */
const dockerHubRateLimit = /You have reached your (unauthenticated )?pull rate limit/;

const dockerTargets = ["kind", "minikube"];
const dockerRemedy =
  "Orrery loads an image that Docker has, unless it is for another architecture. Check the name, or " +
  "provide the image with `docker pull`, `docker build` or `docker tag`";

const waitingReasons = ["ErrImagePull", "ImagePullBackOff"];

/**
 * Finds an image that the cluster cannot pull. The registry must have rejected it twice, so that the cluster has had
 * time to pick up new credentials.
 *
 * @param events The warnings since the deployment started. Earlier ones may concern an image that has since been
 * pushed.
 * @param wanted The images being deployed. Pods of an earlier deployment may be waiting for other images.
 * @param target The name of the cluster target
 * @returns the error message for the deployment, or undefined if there is no such image
 */
export function refusedImageText(
  pods: readonly V1Pod[],
  events: readonly CoreV1Event[],
  wanted: ReadonlySet<string>,
  target?: string,
): string | undefined {
  for (const pod of pods) {
    const container = waitingContainer(pod);
    if (!wanted.has(container?.image ?? "")) continue;
    const refusals = events.filter(
      ({ reason, message = "", involvedObject: { uid, fieldPath } }) =>
        reason === "Failed" &&
        uid === pod.metadata?.uid &&
        fieldPath?.endsWith(`{${container?.name}}`) === true &&
        (permanentPullErrors.test(message) || dockerHubRateLimit.test(message)),
    );
    const count = refusals.reduce((sum, event) => sum + (event.series?.count ?? event.count ?? 1), 0);
    if (container === undefined || count < 2) continue;
    const registryError = (refusals.at(-1)?.message ?? "")
      .replace(/^Failed to pull image ".*?": /, "")
      .replace(/^rpc error: code = \w+ desc = /, "");
    const remedy = target !== undefined && dockerTargets.includes(target) ? dockerRemedy : imageRemedy(container.name);
    const what = `${pod.metadata?.name} cannot start, because the cluster cannot pull the image ${container.image}`;
    return `${what}: ${registryError}\n  ${remedy}. Then run the command again.`;
  }
  return undefined;
}

/** Returns the first container of a pod that is waiting because its image pull failed. */
export function waitingContainer({ spec, status }: V1Pod): V1Container | undefined {
  const states = [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])];
  const waiting = states.find(({ state }) => waitingReasons.includes(state?.waiting?.reason ?? ""));
  return [...(spec?.initContainers ?? []), ...(spec?.containers ?? [])].find(({ name }) => name === waiting?.name);
}

/** Returns the advice for a container whose image the cluster cannot pull. */
export function imageRemedy(container: string): string {
  const source = container === podShell.container ? "shell" : "<experiment file>";
  return (
    `Push it to a registry that the cluster can reach with \`npx orrery images push <registry> ${source}\`, and pass ` +
    "the printed value to --image"
  );
}

/** Yields every image reference in a resource's inputs. */
export function* imagesIn(inputs: unknown): Generator<string> {
  if (typeof inputs !== "object" || inputs === null) return;
  for (const [key, value] of Object.entries(inputs)) {
    if (key === "image" && typeof value === "string") yield value;
    else yield* imagesIn(value);
  }
}
