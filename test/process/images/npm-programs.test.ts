import { once } from "node:events";
import { access, mkdir, mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { writeContexts } from "../../../images/contexts.ts";
import { buildNpmPrograms, defaultNodeVersion } from "../../../images/npm-programs.ts";
import { assembledImage, assemblySchema } from "../../../schema/images/assembled-image.ts";
import { hostArchitecture } from "../../../toolchain/architecture.ts";
import { run } from "../../../toolchain/exec.ts";
import { OrreryHome } from "../../../toolchain/home.ts";

const timeoutMs = 120_000;
const otherCpu = process.arch === "x64" ? "arm64" : "x64";

/** The responses of the stub npm registry, by path. */
const responses = new Map<string, Buffer | { name: string; versions: object; time: object }>();
const registry = createServer((request, response) => {
  const body = responses.get(decodeURIComponent(request.url ?? ""));
  response.writeHead(body === undefined ? 404 : 200).end(Buffer.isBuffer(body) ? body : JSON.stringify(body ?? {}));
});
const registryUrl = () => `http://127.0.0.1:${(registry.address() as AddressInfo).port}`;
let folder: string;

async function publish(
  date: string,
  manifest: { name: string; version: string } & Record<string, unknown>,
  files: Readonly<Record<string, string>> = {},
): Promise<void> {
  const { name, version } = manifest;
  const cwd = await mkdtemp(join(folder, "package-"));
  for (const [path, text] of Object.entries({ ...files, "package.json": JSON.stringify(manifest) })) {
    await mkdir(dirname(join(cwd, "package", path)), { recursive: true });
    await writeFile(join(cwd, "package", path), text);
  }
  await run("tar", ["-czf", "package.tgz", "package"], { cwd });
  const path = `/${name}/-/${version}.tgz`;
  responses.set(path, await readFile(join(cwd, "package.tgz")));
  const document = { name, versions: {}, time: {}, ...responses.get(`/${name}`), "dist-tags": { latest: version } };
  Object.assign(document.versions, { [version]: { ...manifest, dist: { tarball: `${registryUrl()}${path}` } } });
  Object.assign(document.time, { [version]: new Date(date).toISOString() });
  responses.set(`/${name}`, document);
}

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "orrery-npm-"));
  await once(registry.listen(0, "127.0.0.1"), "listening");
  const node = { "bin/node": `#!/bin/sh\nexec '${process.execPath}' "$@"\n`, "include/node/node.h": "" };
  for (const cpu of ["x64", "arm64"]) {
    const manifest = { name: `node-linux-${cpu}`, os: "linux", cpu, bin: { node: "bin/node" } };
    for (const version of ["18.0.0", defaultNodeVersion]) await publish("2025-01-01", { ...manifest, version }, node);
  }
  const library = { name: "library", bin: { sleep: "index.js" } };
  await publish("2023-03-01T12:00Z", { ...library, version: "1.0.0" }, { "index.js": "" });
  await publish("2024-01-01", { ...library, version: "1.1.0" }, { "index.js": "" });
  const install = 'ls "$npm_config_nodedir/include/node" >headers';
  await publish(
    "2023-03-01",
    { name: "@example/chain", version: "1.0.0", bin: "main.js", dependencies: { library: "^1" }, scripts: { install } },
    { "main.js": '#!/usr/bin/env node\nconsole.log(require("library/package.json").version)' },
  );
  await publish("2023-03-01", { name: "broken", version: "1.0.0", scripts: { install: "echo no compiler; false" } });
});
afterAll(async () => {
  registry.close();
  vi.unstubAllEnvs();
  await rm(folder, { recursive: true, force: true });
});

function useRegistry() {
  vi.stubEnv("NPM_CONFIG_REGISTRY", registryUrl()).stubEnv("npm_config_registry", registryUrl());
  vi.stubEnv("npm_config_cache", join(folder, "cache"));
  return { home: new OrreryHome({ root: join(folder, "home") }) };
}

async function build(...packages: string[]): Promise<string> {
  const root = await mkdtemp(join(folder, "root-"));
  await buildNpmPrograms(packages, root, useRegistry());
  return root;
}

test.each(["ganache", "ganache@latest", "ganache@^7.9.2", "ganache@7", "--global@1.0.0", "a/b@1.0.0", "a@file:.."])(
  "rejects the npm package %s because it is not a name with an exact version",
  (specifier) => expect(assemblySchema.safeParse({ npm: [specifier] }).error?.message).toContain("an exact version"),
);

test("the image is named after the first npm package other than Node.js, and the name changes with the package versions", () => {
  const names = ["1.0.0", "1.0.1"].map((version) =>
    assembledImage({ npm: ["node@18.0.0", `@example/chain@${version}`] }),
  );
  expect(names[0]).toMatch(/^custom__chain-/);
  expect(names[0]).not.toBe(names[1]);
  expect(assembledImage({ npm: ["chain@1.0.0"], packages: ["curl"] })).toMatch(/^custom__chain-/);
});

test(
  "installs the dependency versions that existed when the package was released, and gives install scripts the Node.js headers",
  async () => {
    const root = await build("node@18.0.0", "@example/chain@1.0.0");
    const bin = join(root, "usr/local/bin");
    expect(await readdir(bin)).toEqual(["chain", "node"]);
    expect(await run(join(bin, "chain"), [], { env: { PATH: bin } })).toBe("1.0.0\n");
    expect(await readFile(join(root, "node_modules/@example/chain/headers"), "utf8")).toBe("node.h\n");
  },
  timeoutMs,
);

test(
  "a package listed later overrides the version of that package that an earlier package depends on",
  async () => {
    const bin = join(await build("node@18.0.0", "@example/chain@1.0.0", "library@1.1.0"), "usr/local/bin");
    expect(await run(join(bin, "chain"), [], { env: { PATH: bin } })).toBe("1.1.0\n");
  },
  timeoutMs,
);

test.each([
  [["library@9.0.0"], /library@9.0.0 cannot be installed from npm/],
  [["node@17.99.0"], /node@17.99.0 cannot be installed from npm/],
  [["node@18.0.0", "broken@1.0.0"], /The install script of broken failed.*no compiler/s],
])(
  "reports why the installation of %j failed",
  (packages, message) => expect(build(...packages)).rejects.toThrow(message),
  timeoutMs,
);

test(
  "the Docker build context contains the default Node.js for the target architecture, and install scripts run only in Docker",
  async () => {
    const name = assembledImage({ npm: ["@example/chain@1.0.0"] });
    const architecture = hostArchitecture() === "amd64" ? "arm64" : "amd64";
    const list = await writeContexts([name], join(folder, "contexts"), { ...useRegistry(), architecture });
    expect(list).toMatchObject([{ arch: architecture, compiles: false }]);
    const read = (path: string) => readFile(join(folder, "contexts", name, path), "utf8");
    expect(await read("Containerfile")).toMatch(/RUN sh \/npm-build.sh \/npm\n.*COPY --from=npm \/npm\/ \/\n/s);
    expect(await read("images/npm-build.sh")).toContain("npm rebuild");
    expect(await read(`npm/node_modules/node-linux-${otherCpu}/package.json`)).toContain(defaultNodeVersion);
    await access(join(folder, "contexts", name, "npm/usr/local/bin/node"));
    await expect(read("npm/node_modules/@example/chain/headers")).rejects.toThrow("ENOENT");
  },
  timeoutMs,
);
