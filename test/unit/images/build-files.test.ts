import { access, mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { baseImagesIn, buildFileOf, lastStageOf } from "../../../images/build-file.ts";
import { writeContext } from "../../../images/contexts.ts";
import { compilerImages, type ImageName, images, recipeOf, upstreamImage } from "../../../images/table.ts";
import { assembledImage } from "../../../schema/images/assembled-image.ts";
import { packagesImage } from "../../../schema/images/packages-image.ts";
import { OrreryHome } from "../../../toolchain/home.ts";

const names = [
  ...(Object.keys(images) as ImageName[]),
  packagesImage(["etcd-server", "curl"]),
  assembledImage({ go: "example.com/node@v1.0.0" }),
  assembledImage({ go: "example.com/node@v1.0.0", cgo: true, npm: ["ganache@7.9.2"] }),
];

/** What a stage copies from the build context. */
const copied = (text: string): string[] =>
  [...text.matchAll(/^COPY (?!--from)(.+) \S+$/gm)].flatMap(([, paths = ""]) => paths.split(" "));

test.each(names)(
  "without Docker, the parts of the image %s are where its last stage copies them from",
  async (name) => {
    const text = await lastStageOf(name);
    expect(text).not.toMatch(/--from|\$\{(?!BASE)/);
    expect(text.match(/^FROM /gm)).toHaveLength(1);
    const { parts } = recipeOf(name);
    for (const path of copied(text)) {
      const top = path.replace(/\/$/, "");
      expect(parts.filter(({ to }) => to === top || to.startsWith(`${top}/`) || top.startsWith(`${to}/`))).not.toEqual(
        [],
      );
    }
  },
);

test("Docker's build files name the images they start from, with digests", async () => {
  const kv = await buildFileOf("kv");
  expect(baseImagesIn(kv)).toEqual([compilerImages.NODE, compilerImages.RUST]);
  expect(await buildFileOf("shell")).toBe(`FROM ${upstreamImage("shell")}\n`);
  expect(baseImagesIn(await buildFileOf("shell"))).toEqual([upstreamImage("shell")]);
  for (const name of names) {
    const text = await buildFileOf(name);
    const given = new Set([...text.matchAll(/^ARG (\w+)=/gm)].map(([, argument]) => argument));
    for (const [, argument] of text.matchAll(/\$\{(\w+)\}/g)) expect(given).toContain(argument);
    expect(baseImagesIn(text), name).not.toEqual([]);
  }
});

test("upstream's image of a processor that it does not run on is compiled by Docker as well", async () => {
  vi.spyOn(process, "arch", "get").mockReturnValue("arm64");
  onTestFinished(() => void vi.restoreAllMocks());
  expect(baseImagesIn(await buildFileOf("ganache"))).toEqual([compilerImages.NODE]);
  expect(baseImagesIn(await buildFileOf("geth"))).toEqual([upstreamImage("geth")]);
});

test.each(["kv", "mesh", "fault-agent", "dht", "quorum-agent", "racecourse"] as const)(
  "a build context of %s has all that its build file copies, and no compiled program",
  async (name) => {
    const folder = await mkdtemp(join(tmpdir(), "orrery-context-"));
    onTestFinished(() => rm(folder, { recursive: true }));
    await writeContext(name, folder, { home: new OrreryHome({ root: join(folder, "home") }), signal: undefined });
    for (const path of copied(await readFile(join(folder, "Containerfile"), "utf8"))) await access(join(folder, path));
    await expect(access(join(folder, "usr/local/bin/node"))).rejects.toThrow(/ENOENT/);
  },
);
