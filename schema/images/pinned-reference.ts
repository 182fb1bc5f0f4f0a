/**
 * A pinned reference is the written reference with a suffix that identifies its content: the registry's digest, or
 * the ID of an image that only Docker has. The written reference stays a prefix, so a secret one is still recognized.
 */

const dockerIdLength = 24;
const dockerIdSuffix = new RegExp(`-docker-id-([0-9a-f]{${dockerIdLength}})$`);

/** Returns a tag that names the image with an ID. It exists only on the nodes that Orrery loads the image into. */
export function withDockerId(reference: string, id: string): string {
  const tagged = /:[^/]+$/.test(reference) ? reference : `${reference}:latest`;
  return `${tagged}-docker-id-${id.replace("sha256:", "").slice(0, dockerIdLength)}`;
}

/** Returns the start of the image ID in a reference from {@link withDockerId}. */
export const dockerIdIn = (reference: string): string | undefined => dockerIdSuffix.exec(reference)?.[1];

export const isPinned = (reference: string): boolean => reference.includes("@") || dockerIdIn(reference) !== undefined;

/** Returns true if `pinned` is the result of pinning `written`. */
export const isPinOf = (pinned: string, written: string): boolean =>
  pinned.startsWith(`${written}@`) || pinned === withDockerId(written, dockerIdIn(pinned) ?? "none");
