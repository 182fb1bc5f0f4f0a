/** Returns the image references in all `image` fields of a `network` section, at any depth. */
export function imagesNamedIn(section: unknown): string[] {
  if (typeof section !== "object" || section === null) return [];
  // The releases and their values name images that `images` may replace.
  const ignored = "deploy" in section && "rendered" in section ? ["deploy", "rendered"] : [];
  return Object.entries(section)
    .filter(([key]) => !ignored.includes(key))
    .flatMap(([key, value]) => (key === "image" && typeof value === "string" ? [value] : imagesNamedIn(value)));
}

/** Returns the section without its `image` fields, which leaves the settings that do not depend on the version. */
export function withoutImages<Section>(section: Section): Section {
  return JSON.parse(JSON.stringify(section, (key, value: unknown) => (key === "image" ? undefined : value))) as Section;
}
