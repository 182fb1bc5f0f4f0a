import { expect, test } from "vitest";
import { importArchives } from "../../../../local/cluster/images.ts";

/** Returns a stub of containerd's client that lists no images and fails every import with the given message. */
const failingClient = (stderr: string) => ({
  enter: ["sh", "-c", `case "$*" in *import*) echo '${stderr}' >&2; exit 1 ;; esac`, "sh"],
  path: process.env.PATH ?? "",
});
const image = { reference: "orrery.dev/kv:1", archive: "/archives/kv-1.tar" };

test.each([
  ["ctr: write /var/lib/containerd/x: no space left on device", /no space left on device\.\n.*Free some space/],
  ["ctr: archive/tar: invalid tar header", /invalid tar header\.\n.*rm \/archives\/kv-1\.tar/],
])("reports a failed image import as one error with a fix: %s", async (stderr, message) => {
  const failure = await importArchives(failingClient(stderr), [image]).catch((error: Error) => error);
  expect(failure).toMatchObject({ name: "EnvironmentError", message: expect.stringMatching(message) });
  expect((failure as Error).message).toContain("The image orrery.dev/kv:1 (/archives/kv-1.tar) could not be loaded");
});
