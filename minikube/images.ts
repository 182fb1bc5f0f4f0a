import type { ImageArchive } from "../images/archive.ts";
import { EnvironmentError, messageOf } from "../schema/errors.ts";
import type { PrepareContext } from "../targets/module.ts";
import { runTask } from "../toolchain/progress.ts";
import * as minikube from "./cli.ts";

/**
 * Loads missing images into minikube and verifies the result, because `minikube image load` can succeed without loading
 * an image.
 */
export async function loadImages(
  profile: string,
  built: readonly ImageArchive[],
  preparing: PrepareContext,
): Promise<void> {
  if (built.length === 0) return;
  const { progress, signal } = preparing;
  const missing = async () => {
    const present = await minikube.images(profile);
    return built.filter((image) => !present.has(image.reference));
  };
  for (const image of await missing()) {
    const load = () => minikube.loadImage(profile, image.archive, signal);
    await runTask(progress, `load ${image.reference} into minikube`, load).catch((error: unknown) => {
      throw new EnvironmentError(
        `The image ${image.reference} could not be loaded into minikube: ${messageOf(error)}`,
        `Check that its disk is not full (minikube ssh -p ${profile} -- df -h /var), then run the command again.`,
        { cause: error },
      );
    });
  }
  const [lost] = await missing();
  if (lost !== undefined) {
    throw new EnvironmentError(
      `The image ${lost.reference} is not in minikube although it was loaded.`,
      `Load it manually and check: minikube image load ${lost.archive} -p ${profile} && minikube image ls -p ${profile}`,
    );
  }
}
