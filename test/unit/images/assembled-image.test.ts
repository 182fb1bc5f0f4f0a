import { once } from "node:events";
import { chmod, mkdir, readFile, stat, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { contentTag } from "../../../images/archives.ts";
import { baseImagesIn, buildFileOf } from "../../../images/build-file.ts";
import { writeContext } from "../../../images/contexts.ts";
import { withNode } from "../../../images/npm-programs.ts";
import { recipeOf } from "../../../images/table.ts";
import { assembledImage, goProgramName } from "../../../schema/images/assembled-image.ts";
import { findImages, planImages } from "../../../targets/images.ts";
import { compilerImages } from "../../../toolchain/compilers.ts";
import { OrreryHome } from "../../../toolchain/home.ts";
import { silentProgress } from "../../../toolchain/progress.ts";
import { imageOf } from "../../support/member-image.ts";
import { temporaryFolder } from "../../support/toolchain.ts";

const go = "example.com/chain/cmd/node@v1.2.3";
const settings = { images: {}, options: {} };

test.each(["@latest", "", "@main", "@v1", "@v1.2", "/...@v1.2.3", "@v1.2.3; id"])(
  "rejects the Go program example.com/node%s because it has no exact version",
  async (suffix) => {
    await expect(imageOf(await temporaryFolder(), { go: `example.com/node${suffix}` })).rejects.toThrow(
      /exact version or commit/,
    );
  },
);

test.each([
  ["example.com/cmd/geth@v1.13.15", "geth"],
  ["go.etcd.io/etcd/server/v3@v3.5.17", "server"],
  ["example.com/node/v12@0123456789ab", "node"],
])("%s installs the program %s", (program, name) => expect(goProgramName(program)).toBe(name));

test("an image with only packages is named packages__<package>, and different image definitions get different names", () => {
  const packages = ["curl"];
  expect(assembledImage({ packages })).toBe("packages__curl");
  const others = [{ go }, { go: `${go}1` }, { go, packages }, { go, pull: "a" }, { packages, pull: "a" }];
  const files = [{ "/a": "one" }, { "/a": "two" }, { "/b/a": "one" }].map((files) => ({ packages, files }));
  expect(new Set([...others, ...files].map(assembledImage)).size).toBe(8);
});

test("the generated name of an image without npm or cgo stays the same, because existing deployments use that name", () => {
  const image = { pull: "ethereum/client-go:v1.13.15", go: "github.com/ethereum/go-ethereum/cmd/geth@v1.13.15" };
  expect(assembledImage(image)).toBe("custom__geth-41c5b963");
  expect(assembledImage({ ...image, cgo: false })).toBe("custom__geth-41c5b963");
});

test("enabling cgo produces a different image that includes the C and C++ libraries", async () => {
  const name = assembledImage({ go, cgo: true });
  expect(name).not.toBe(assembledImage({ go }));
  expect(await buildFileOf(name)).toMatch(/install libc6 libstdc\+\+6 .*go-install\.sh \S+ \S+ cgo\n/s);
  expect(recipeOf(name).parts).toContainEqual(expect.objectContaining({ kind: "go", cgo: true }));
});

test.each([{ packages: ["curl"] }, { go }, { conda: ["etcd=3.4.16"] }, { files: { "/node": "node" } }])(
  "the image %j gets a shell whether it is built with or without Docker",
  async (image) => {
    const name = assembledImage(image);
    expect(await buildFileOf(name)).toMatch(/sh \/link-alternatives\.sh .*for path in bin\/sh usr\/bin\/env;/s);
    expect(recipeOf(name).parts).toContainEqual({ kind: "busybox", to: "root-of-image" });
  },
);

test("local files added to an image are resolved relative to the experiment, keep their permissions, and affect the image tag", async () => {
  const folder = await temporaryFolder();
  const name = await imageOf(folder, { packages: ["curl"], files: { "/bin/node": "./node", "/etc/node": "conf" } });
  await expect(contentTag(name)).rejects.toThrow(`${join(folder, "node")} cannot be added to the image`);

  await mkdir(join(folder, "conf"));
  const tags = new Set<string>();
  const changes = [
    () => writeFile(join(folder, "node"), "one"),
    () => writeFile(join(folder, "node"), "two"),
    () => chmod(join(folder, "node"), 0o750),
    () => writeFile(join(folder, "conf/notes.md"), "three"),
  ];
  for (const change of changes) {
    await change();
    tags.add(await contentTag(name));
  }
  await writeFile(join(folder, "unrelated"), "");
  expect(tags.add(await contentTag(name)).size).toBe(changes.length);

  const context = await temporaryFolder();
  await writeContext(name, context, { home: new OrreryHome({ root: folder }) });
  expect(await readFile(join(context, "Containerfile"), "utf8")).toMatch(
    /local\/0 \/bin\/node\n.*local\/1 \/etc\/node/,
  );
  expect((await stat(join(context, "local/0"))).mode & 0o777).toBe(0o750);
  expect(await readFile(join(context, "local/1/notes.md"), "utf8")).toBe("three");
});

test("the Docker build compiles the Go program from source, even if the definition also names a published image to pull", async () => {
  const name = assembledImage({ go, pull: "example/node:1" });
  const context = await temporaryFolder();
  const text = await buildFileOf(name);
  expect(baseImagesIn(text)).toEqual([compilerImages.GO]);
  expect(text).toContain(`RUN sh /go-install.sh ${go} `);
  expect(text).toContain('ENTRYPOINT ["/usr/local/bin/node"]');
  await writeContext(name, context, { home: new OrreryHome({ root: context }) });
  expect(await readFile(join(context, "images/go-install.sh"), "utf8")).toContain("go install");
  expect(await readFile(join(context, "toolchain/link-alternatives.sh"), "utf8")).toContain("update-alternatives");
});

test("the command for missing images names the experiment's file instead of the images that it describes", async () => {
  const home = new OrreryHome({ root: await temporaryFolder() });
  const names = [assembledImage({ go }), assembledImage({ go, packages: ["jq"] }), "driver"];
  const fixFor = async (file?: string) =>
    (await findImages({ takesImages: true }, settings, names, home, file)).missing?.fix;
  expect(await fixFor("chain.yaml")).toContain("`npx orrery images build chain.yaml driver`");
  expect(await fixFor()).toContain("`npx orrery images build <experiment file> driver`");
});

test("pulls the published image if its registry is reachable, unless a substitute image has already been built locally", async () => {
  const registry = createServer((_, response) => response.writeHead(401).end());
  await once(registry.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void registry.close());
  onTestFinished(() => void vi.unstubAllEnvs());
  const pull = `127.0.0.1:${(registry.address() as AddressInfo).port}/node:1`;
  const home = new OrreryHome({ root: await temporaryFolder() });
  const name = assembledImage({ pull, go });
  const plan = async (offline: string) => {
    vi.stubEnv("ORRERY_OFFLINE", offline);
    const notes: string[] = [];
    const progress = { ...silentProgress, note: (text: string) => void notes.push(text) };
    return { ...(await planImages(settings, [name], progress, { home })), notes };
  };
  const deployed = async (takesImages: boolean) =>
    (await findImages({ takesImages }, settings, [name], home)).images(name);

  expect(await plan("0")).toMatchObject({
    pull: [{ reference: pull }],
    notes: [expect.stringContaining(`${pull} is pulled`)],
  });
  expect(await deployed(true)).toBe(pull);
  const substituted = { build: [name], pull: [], notes: [expect.stringContaining(`instead of ${pull}`)] };
  expect(await plan("1")).toEqual(substituted);

  const tag = await contentTag(name);
  await mkdir(home.images, { recursive: true });
  await writeFile(join(home.images, `${name}-${tag}.tar`), "");
  expect(await plan("0")).toEqual(substituted);
  expect([await deployed(true), await deployed(false)]).toEqual([`orrery.dev/${name}:${tag}`, pull]);
});

test("an image from npm packages keeps the Node.js of the released versions, unless it selects one", () => {
  expect(withNode(["ganache@7.9.2"])).toEqual([expect.stringMatching(/^node@24\./), "ganache@7.9.2"]);
  expect(withNode(["node@26.11.1"])).toEqual(["node@26.11.1"]);
});
