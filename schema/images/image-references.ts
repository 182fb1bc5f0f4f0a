/** Returns the image references in all `image` fields of a `network` section, at any depth. */
export function imagesNamedIn(section: unknown): string[] {
  if (typeof section !== "object" || section === null) return [];
  return Object.entries(section).flatMap(([key, value]) =>
    key === "image" && typeof value === "string" ? [value] : imagesNamedIn(value),
  );
}

/** Returns the section without its `image` fields, which leaves the settings that do not depend on the version. */
export function withoutImages<Section>(section: Section): Section {
  return JSON.parse(JSON.stringify(section, (key, value: unknown) => (key === "image" ? undefined : value))) as Section;
}
