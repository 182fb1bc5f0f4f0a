import { readdir, readFile, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { writeSavedFile } from "../../../../engine/save/saved-file.ts";
import { readSavedNetwork } from "../../../../schema/saved/read-file.ts";
import { inLargeChunks, scanArchive } from "../../../../stacks/restore/tar-streams.ts";
import { VolumeEntries } from "../../../../stacks/restore/volume-entries.ts";
import { archiveOf, savedFile, savedRootSecret } from "../../../support/saved-files.ts";
import { temporaryFolder } from "../../../support/toolchain.ts";

test("only the owner can read the keys", async () => {
  const path = await savedFile();
  expect((await stat(path)).mode & 0o777).toBe(0o600);
  expect(readSavedNetwork(path).keys.rootSecret).toBe(savedRootSecret);
});

test("a volume that breaks off between two entries leaves the earlier file, and no other", async () => {
  const folder = await temporaryFolder();
  const path = join(folder, "v1.orrery");
  await writeFile(path, "earlier");
  const cut = inLargeChunks([archiveOf({ path: "one" }, { path: "two" }).subarray(0, 512)]);
  const written = writeSavedFile(path, async (append) => {
    await append(scanArchive(cut, new VolumeEntries({ mountPaths: [] })));
    return expect.unreachable();
  });
  await expect(written).rejects.toThrow("truncated");
  expect(await readdir(folder)).toEqual(["v1.orrery"]);
  expect(await readFile(path, "utf8")).toBe("earlier");
});
