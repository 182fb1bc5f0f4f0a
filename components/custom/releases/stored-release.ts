/** Renders a release for a deployment. The result is stored, so that generated values stay the same until the release changes. */
import { hash } from "node:crypto";
import { asStored, type ChartObject, hookEventsOf, isHook, isInstallHook } from "../../../schema/charts/objects.ts";
import type { Release } from "../../../schema/charts/releases.ts";
import { renderRelease, sourceWithDigest } from "../../../schema/charts/render.ts";
import { selectObjects } from "../../../schema/charts/select-objects.ts";
import { fileInputError, messageOf } from "../../../schema/errors.ts";
import { secretInputPrefix } from "../../../schema/files/pending-values.ts";

export interface StoredRelease {
  /** The hash of everything that the objects depend on. */
  readonly key: string;
  /** Counts the installation and the changes since then, as Helm does. */
  readonly revision: number;
  readonly objects: readonly ChartObject[];
}

export interface RenderPlace {
  readonly namespace: string;
  /** The secret values of charts, by their keys. */
  readonly secretInputs: Readonly<Record<string, string>>;
}

const secretInput = new RegExp(`"${secretInputPrefix}([\\w.-]+)"`, "g");

/**
 * Renders a release as `helm install` does or, with `existing`, as `helm upgrade` does.
 *
 * @param digest The digest that the release had when the experiment was loaded
 * @throws InputError if it cannot be rendered, or if an object is refused
 */
export function renderObjects(
  release: Release,
  digest: string | undefined,
  { namespace, secretInputs }: RenderPlace,
  existing?: readonly ChartObject[],
): readonly ChartObject[] {
  try {
    const source = sourceWithDigest(release, digest);
    const values = source.values.map((text) =>
      text.replaceAll(secretInput, (_, key) => JSON.stringify(secretInputs[key])),
    );
    const all = renderRelease({ ...source, values }, { name: release.name, namespace, existing });
    const { objects, refusals } = selectObjects(all, release, namespace);
    if (refusals[0] !== undefined) throw new Error(`${refusals[0].id} is refused, because ${refusals[0].reason}`);
    return objects.map(asStored);
  } catch (error) {
    const rule = `the release ${release.name} cannot be deployed: ${messageOf(error).replace(/\.$/, "")}.`;
    throw fileInputError("network.deploy", rule, "Correct its values, or add the object to `omit`.");
  }
}

export const runsOnlyAtInstall = (object: ChartObject): boolean =>
  isHook(object) && !hookEventsOf(object).some((event) => event.endsWith("-upgrade"));

/**
 * Returns the objects to deploy. A release that has changed is rendered as an upgrade, and keeps its install hooks.
 *
 * @param isRunning False until a StatefulSet has been deployed. A failed installation starts again from the beginning.
 */
export function currentRelease(
  release: Release,
  digest: string | undefined,
  place: RenderPlace,
  { stored, isRunning }: { readonly stored: StoredRelease | undefined; readonly isRunning: boolean },
): StoredRelease {
  const key = hash("sha256", JSON.stringify([digest, release.omit, place]));
  if (stored?.key === key) return stored;
  if (stored === undefined || !isRunning) {
    const objects = renderObjects(release, digest, place).filter((one) => !isHook(one) || isInstallHook(one));
    return { key, revision: 1, objects };
  }
  const upgraded = renderObjects(release, digest, place, stored.objects).filter((one) => !runsOnlyAtInstall(one));
  return { key, revision: stored.revision + 1, objects: [...stored.objects.filter(runsOnlyAtInstall), ...upgraded] };
}
