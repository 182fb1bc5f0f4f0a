import { access, mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { baseImagesIn, buildFileOf, lastStageOf } from "../../../images/build-file.ts";
import { writeContext } from "../../../images/contexts.ts";
import { type ImageName, images, recipeOf, upstreamImage } from "../../../images/table.ts";
import { assembledImage } from "../../../schema/images/assembled-image.ts";
import { packagesImage } from "../../../schema/images/packages-image.ts";
import { compilerImages } from "../../../toolchain/compilers.ts";
import { OrreryHome } from "../../../toolchain/home.ts";

const names = [
  ...(Object.keys(images) as ImageName[]),
  packagesImage(["etcd-server", "curl"]),
  assembledImage({ go: "example.com/node@v1.0.0" }),
  assembledImage({ go: "example.com/node@v1.0.0", cgo: true, npm: ["ganache@7.9.2"] }),
];

/** Returns the paths that a build stage copies from the build context. */
const copiedPaths = (text: string): string[] =>
  [...text.matchAll(/^COPY (?!--from)(.+) \S+$/gm)].flatMap(([, paths = ""]) => paths.split(" "));

test.each(names)("building %s without Docker provides every path that its final Docker stage copies", async (name) => {
  const text = await lastStageOf(name);
  expect(text).not.toMatch(/--from|\$\{(?!BASE)/);
  expect(text.match(/^FROM /gm)).toHaveLength(1);
  const { parts } = recipeOf(name);
  for (const path of copiedPaths(text)) {
    const top = path.replace(/\/$/, "");
    expect(parts.filter(({ to }) => to === top || to.startsWith(`${top}/`) || top.startsWith(`${to}/`))).not.toEqual(
      [],
    );
  }
});

test("each Docker build file has pinned base images and declares every argument that it uses", async () => {
  const kv = await buildFileOf("kv");
  expect(baseImagesIn(kv)).toEqual([compilerImages.NODE, compilerImages.RUST]);
  expect(await buildFileOf("shell")).toBe(`FROM ${upstreamImage("shell")}\n`);
  expect(baseImagesIn(await buildFileOf("shell"))).toEqual([upstreamImage("shell")]);
  for (const name of names) {
    const text = await buildFileOf(name);
    const declared = new Set([...text.matchAll(/^ARG (\w+)=/gm)].map(([, argument]) => argument));
    for (const [, argument] of text.matchAll(/\$\{(\w+)\}/g)) expect(declared).toContain(argument);
    expect(baseImagesIn(text), name).not.toEqual([]);
  }
});

test("builds an image from source with Docker if the upstream image does not support the architecture", async () => {
  vi.spyOn(process, "arch", "get").mockReturnValue("arm64");
  onTestFinished(() => void vi.restoreAllMocks());
  expect(baseImagesIn(await buildFileOf("ganache"))).toEqual([compilerImages.NODE]);
  expect(baseImagesIn(await buildFileOf("geth"))).toEqual([upstreamImage("geth")]);
});

test.each(["kv", "mesh", "fault-agent", "dht", "quorum-agent", "racecourse"] as const)(
  "the build context of %s contains every file that its build file copies, and no Node.js binary",
  async (name) => {
    const folder = await mkdtemp(join(tmpdir(), "orrery-context-"));
    onTestFinished(() => rm(folder, { recursive: true }));
    await writeContext(name, folder, { home: new OrreryHome({ root: join(folder, "home") }), signal: undefined });
    for (const path of copiedPaths(await readFile(join(folder, "Containerfile"), "utf8")))
      await access(join(folder, path));
    await expect(access(join(folder, "usr/local/bin/node"))).rejects.toThrow(/ENOENT/);
  },
);
