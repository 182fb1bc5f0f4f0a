/** The part of a deployment that starts a network from existing data. */

import { basename } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { InputError } from "../schema/errors.ts";
import type { Experiment } from "../schema/experiment.ts";
import { writtenPathOf } from "../schema/files/included-files.ts";
import { networkComponent } from "../schema/network/member-pods.ts";
import { hasInitialData, layoutOf, savedNetworkOf } from "../schema/saved/layout.ts";
import { type DataRecord, noInitialData, sourcePathSuffix } from "./kubernetes/stored-data.ts";

/** Returns the entries of the data record that name the origin of a network's data, and their defaults. */
export function originRecord(network: Experiment["network"]): Record<"madeWith" | "unrecorded", DataRecord> {
  const layout = layoutOf(network);
  if (layout === undefined) return { madeWith: {}, unrecorded: {} };
  const saved = savedNetworkOf(network);
  const origins = [
    ["network.from", saved && `the network that was saved at ${saved.manifest.savedAt} (${saved.id})`],
    ...layout.volumes.map(({ section, source }) => [`${section}.volume.from`, source && basename(source)]),
  ];
  // Earlier versions recorded only the base name, so the path has no default.
  const paths = layout.volumes.map(({ section, source }) => [
    `${section}${sourcePathSuffix}`,
    source && writtenPathOf(source),
  ]);
  return {
    madeWith: Object.fromEntries([...origins, ...paths].filter(([, origin]) => origin !== undefined)),
    unrecorded: Object.fromEntries(origins.map(([field]) => [field, noInitialData])),
  };
}

/**
 * Delays each StatefulSet of the network until its volumes are filled. It must be the last transformation, because `fill`
 * needs the final pod template.
 *
 * @param record Returns an output of the data record. The record must exist first, because it protects partial data.
 */
export function afterFilling(
  network: Experiment["network"],
  fill: ((statefulSet: object) => Promise<void>) | undefined,
  record: () => pulumi.Output<unknown> | undefined,
): pulumi.ResourceTransformation[] {
  if (!hasInitialData(network)) return [];
  if (fill === undefined) {
    const rule = "this Pulumi program cannot fill volumes.";
    throw new InputError([
      { path: "network.from", rule, fix: "Deploy with `orrery up`, or with a stack from `orrery init`." },
    ]);
  }
  if (pulumi.runtime.isDryRun()) return [];
  const transformation: pulumi.ResourceTransformation = ({ type, props, opts }) => {
    const { metadata } = props;
    if (
      type !== "kubernetes:apps/v1:StatefulSet" ||
      metadata.labels["app.kubernetes.io/component"] !== networkComponent
    )
      return undefined;
    const filled = pulumi.all([props, record()]).apply(async ([statefulSet]) => {
      await fill(statefulSet);
      return metadata.name;
    });
    return { props: { ...props, metadata: { ...metadata, name: pulumi.unsecret(filled) } }, opts };
  };
  return [transformation];
}
