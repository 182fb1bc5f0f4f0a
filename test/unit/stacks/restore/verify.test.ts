import { mkdir, readFile, symlink, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { buffer } from "node:stream/consumers";
import { gzipSync, zstdCompressSync } from "node:zlib";
import { extract, type HeaderData } from "tar";
import { describe, expect, test } from "vitest";
import { loadExperiment } from "../../../../schema/load.ts";
import { readSavedNetwork } from "../../../../schema/saved/read-file.ts";
import { packFolder } from "../../../../stacks/restore/folder-archive.ts";
import { encodeHeader, inLargeChunks, paddingAfter } from "../../../../stacks/restore/tar-streams.ts";
import { verifyInitialData } from "../../../../stacks/restore/verify.ts";
import { experimentWith } from "../../../support/custom-startup.ts";
import { archiveOf, savedFile } from "../../../support/saved-files.ts";
import { temporaryFolder } from "../../../support/toolchain.ts";

const options = { report: () => undefined, signal: new AbortController().signal };
const verify = (network: object) => verifyInitialData(experimentWith(network).network, options);
const verifyOwn = (from: string) => verify({ volume: { path: "/data", storage: "1Mi", from } });
const link = (path: string, linkpath: string): HeaderData => ({ type: "SymbolicLink", path, linkpath });

async function verifyArchive(bytes: Buffer): Promise<void> {
  const path = join(await temporaryFolder(), "state.tar");
  await writeFile(path, bytes);
  await verifyOwn(path);
}

describe("an archive for volume.from", () => {
  const sound = archiveOf(
    { type: "Directory", path: "./" },
    { path: "./db/one", size: 700 },
    link("db/up", "../db/one"),
    link("current", "/data/db"),
    { type: "Link", path: "hard", linkpath: "./db/one" },
  );

  test.each([
    ["plain", sound],
    ["gzip", gzipSync(sound)],
    ["zstd", zstdCompressSync(sound)],
  ])("may be %s, but not truncated", async (_, bytes) => {
    await expect(verifyArchive(bytes)).resolves.toBeUndefined();
    await expect(verifyArchive(bytes.subarray(0, -20))).rejects.toThrow(/truncated|unexpected end/);
  });

  test.each<[HeaderData[], RegExp]>([
    [[{ path: "a/../../x" }], /the path a\/..\/..\/x leaves the volume/],
    [[{ path: "/etc/x" }], /leaves the volume/],
    [[{ path: `${"long".repeat(70)}/../../x` }], /leaves the volume/],
    [[link("a/b", "../../x")], /the link a\/b to ..\/..\/x leaves/],
    [[link("a", "/database")], /leaves/],
    [[link("a", "/data/../etc")], /leaves/],
    [[link("here", "."), link("d/out", "../here/..")], /leaves/],
    [[link("here", "."), link("here/out", "..")], /leads through a link/],
    [[link("d/up", ".."), { type: "Link", path: "out", linkpath: "d/up" }], /leaves/],
    [[{ type: "Link", path: "a", linkpath: "../x" }], /leaves/],
    [[{ type: "BlockDevice", path: "disk" }], /type BlockDevice/],
    [[{ type: "Directory", path: "d/", mode: 0o555 }, { path: "d/file" }], /may not write/],
    [[{ path: "large", size: 2 ** 20 + 1 }], /storage: a volume of 1Mi is too small/],
    [Array.from({ length: 300 }, (_, index) => ({ path: `${index}`, size: 1 })), /too small/],
    [[], /has no files/],
  ])("is refused for its entries, case %#", async (entries, message) => {
    await expect(verifyArchive(archiveOf(...entries))).rejects.toThrow(message);
  });

  test.each([
    ["1.0, which macOS writes", "major=1 minor=0 name=chain.db realsize=9000", "GNUSparseFile.0/chain.db"],
    ["0.0", "size=9000 numblocks=1 offset=0 numbytes=700", "chain.db"],
  ])("is refused for a sparse file in the pax format %s", async (_, fields, path) => {
    const records = fields.split(" ").map((field) => ` GNU.sparse.${field}\n`);
    const attributes = records.map((record) => `${record.length + 2}${record}`).join("");
    const size = attributes.length;
    const header = encodeHeader({ type: "ExtendedHeader", path: "PaxHeader/chain.db", size });
    const file = archiveOf({ path, size: 700 });
    if (fields.includes("major=1")) file.write("1\n0\n188\n".padEnd(512, "\0"), 512); // The content starts with a map of its data.
    const archive = Buffer.concat([header, Buffer.from(attributes), paddingAfter(size), file]);
    await expect(verifyArchive(archive)).rejects.toThrow(/: chain.db is stored as a sparse file.*--no-read-sparse/);
  });

  test("is refused if an entry follows a single empty block, behind which it would not be checked", async () => {
    const first = archiveOf({ path: "data", size: 1 }).subarray(0, -512);
    const archive = Buffer.concat([first, archiveOf({ path: "../outside", size: 1 })]);
    await expect(verifyArchive(archive)).rejects.toThrow("an entry follows a single empty block");
  });

  test("is refused if it has another format", async () => {
    await expect(verifyOwn(await savedFile())).rejects.toThrow("Name it in network.from");
    await expect(verifyArchive(Buffer.alloc(2_000, "PK"))).rejects.toThrow(
      /not a valid tar archive.*Unpack other formats/,
    );
  });
});

describe("a folder for volume.from", () => {
  test("keeps long names, links and content in its archive", async () => {
    const [folder, copy] = [await temporaryFolder(), await temporaryFolder()];
    const name = `inner/${"ü".repeat(100)}`;
    const content = "0123456789".repeat(150_000);
    await mkdir(join(folder, "inner"));
    await writeFile(join(folder, name), content);
    await symlink(name, join(folder, "link"));
    await extract({ input: await buffer(inLargeChunks(packFolder(folder))), cwd: copy, strict: true });
    expect(await readFile(join(copy, "link"), "utf8")).toBe(content);
  });

  test("is checked for each pod", async () => {
    const folder = await temporaryFolder();
    await mkdir(join(folder, "0"));
    await writeFile(join(folder, "0/db"), "");
    await expect(verifyOwn(join(folder, "{ordinal}"))).rejects.toThrow(`there is no folder or archive ${folder}/1`);
    await mkdir(join(folder, "1"));
    await symlink("../0/db", join(folder, "1/db"));
    await expect(verifyOwn(join(folder, "{ordinal}"))).rejects.toThrow("the link db to ../0/db leaves the volume");
  });
});

describe("a saved network", () => {
  test("of format 1 opens intact", async () => {
    const path = resolve("test/fixtures/saved/kv-format-1.orrery");
    const { experiment } = await loadExperiment("examples/kv.yaml", { "network.from": path });
    await verifyInitialData(experiment.network, options);
    expect(readSavedNetwork(path).manifest.sample.items).toHaveLength(198);
  });

  test("is refused if any byte of a volume has changed", async () => {
    const path = await savedFile();
    const bytes = await readFile(path);
    const { offset = 0, length = 0 } = readSavedNetwork(path).manifest.volumes[1]?.frame ?? {};
    for (let position = offset; position < offset + length; position += 23) {
      const from = `${path}-${position}`;
      await writeFile(from, bytes.with(position, bytes.readUInt8(position) ^ 0x10));
      await expect(verify({ from })).rejects.toThrow(/the volume of member-1 .* cannot be read/);
    }
  });

  test.each([{ path: "volumes/member-00/db" }, link("volumes/member-0/key", "../member-1/db")])(
    "is refused with the entry %j",
    async (entry) => {
      await expect(verify({ from: await savedFile({ entries: [entry] }) })).rejects.toThrow(
        /volume of member-0 .* leaves the volume/,
      );
    },
  );
});
