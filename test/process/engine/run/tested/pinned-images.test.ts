/** The registry and Docker are stubs, so these tests do not verify the behavior of the real ones. */
import { hash } from "node:crypto";
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { expect, test, vi } from "vitest";
import { storedData } from "../../../../../components/systems.ts";
import { planUpgrades } from "../../../../../components/workload/upgrade-plan.ts";
import { createReporter } from "../../../../../engine/events.ts";
import { chooseTarget } from "../../../../../engine/run/prepare/target.ts";
import { pinImages, type ResolvedTags } from "../../../../../engine/run/tested/pinned-images.ts";
import { digestsOf } from "../../../../../engine/run/tested/program-digests.ts";
import { testedImagesOf } from "../../../../../engine/run/tested/tested-images.ts";
import { sessionOf, type TargetOptions } from "../../../../../engine/session.ts";
import { describeImage } from "../../../../../images/archives.ts";
import { registryDigest } from "../../../../../images/registry-digest.ts";
import { pendingValue } from "../../../../../schema/files/pending-values.ts";
import { imagesByPlace } from "../../../../../schema/images/image-places.ts";
import { objectLoader } from "../../../../../schema/load.ts";
import { stubDocker } from "../../../../support/stubs/stub-docker.ts";
import { closedOrigin, serve, writeProgram } from "../../../../support/toolchain.ts";

const digestOf = (content: string) => `sha256:${hash("sha256", content)}`;
const basic = Buffer.from("user:password").toString("base64");

interface RegistryOptions {
  readonly access?: "anonymous token" | "token" | "basic";
  readonly sendsDigest?: boolean;
}

/** Starts a registry with the repository `store`, and isolates the test from this machine's Docker and logins. */
async function setUp({ access, sendsDigest = true }: RegistryOptions = {}) {
  const docker = await stubDocker();
  vi.stubEnv("ORRERY_OFFLINE", "1");
  vi.stubEnv("DOCKER_CONFIG", docker.folder);
  vi.stubEnv("REGISTRY_AUTH_FILE", join(docker.folder, "auth.json"));
  const tags: Record<string, string> = { main: "good", next: "next" };
  const origin: string = await serve(async (request, response) => {
    const { pathname, searchParams } = new URL(request.url ?? "", origin);
    const { authorization } = request.headers;
    if (pathname === "/token") {
      const form = new URLSearchParams(await text(request));
      const isUser = authorization === `Basic ${basic}` || form.get("refresh_token") === "refresh";
      const hasScope = (form.get("scope") ?? searchParams.get("scope")) === "repository:store:pull";
      return response.end(
        JSON.stringify({ token: hasScope && (isUser || access === "anonymous token") ? "ok" : "no" }),
      );
    }
    if (access !== undefined && authorization !== (access === "basic" ? `Basic ${basic}` : "Bearer ok")) {
      const challenge = access === "basic" ? 'Basic realm="stub"' : `Bearer realm="${origin}/token",service="stub"`;
      return response.writeHead(401, { "www-authenticate": challenge }).end();
    }
    const version = pathname.replace("/v2/store/manifests/", "");
    const content = tags[version] ?? ["good", "bad"].find((one) => digestOf(one) === version);
    if (content === undefined) return response.writeHead(404).end();
    return response.writeHead(200, sendsDigest ? { "docker-content-digest": digestOf(content) } : {}).end(content);
  });
  const { host } = new URL(origin);
  return { ...docker, tags, host, store: `${host}/store` };
}

function experimentWith(network: object, actions: readonly object[] = []) {
  const section = {
    system: "custom",
    replicas: 1,
    ports: { http: 80 },
    operations: { read: { get: "/" } },
    ...network,
  };
  const workload = { operations: { read: 1 }, arrival: { users: 1 }, phases: { measure: "120s" } };
  return objectLoader({ schema: "orrery/v1", name: "store", network: section, workload, actions })({}).experiment;
}

async function pin(experiment: ReturnType<typeof experimentWith>, options: TargetOptions, resolved?: ResolvedTags) {
  const events: unknown[] = [];
  const session = sessionOf(createReporter((event) => events.push(event)));
  const pinned = await pinImages(experiment, await chooseTarget(options, false), session, resolved);
  return { ...pinned, events, images: Object.fromEntries(imagesByPlace(pinned.experiment)) };
}

const local = { target: "local" };
const kind = { target: "kind" };

test.for(["local", "kind", "context"])("on %s, every version and override follows a moved tag", async (target) => {
  const { store, tags } = await setUp();
  const image = `${store}:main`;
  const network = { image, env: { image }, setup: { image, command: ["setup"] } };
  const experiment = experimentWith(network, [{ at: "2s", upgrade: { image: `${store}:next` } }]);
  for (const content of ["good", "bad"]) {
    tags.main = content;
    const pinned = await pin(experiment, { target, image: { driver: image } });
    const main = `${image}@${digestOf(content)}`;
    const next = `${store}:next@${digestOf("next")}`;
    expect(pinned.images).toEqual({ network: main, "network.setup": main, "actions.0.upgrade": next });
    expect(pinned).toMatchObject({ unresolved: [], chosen: { settings: { images: { driver: main } } } });
    expect(pinned.experiment.network).toMatchObject({ env: { image } });
    expect(planUpgrades(pinned.experiment, { endpoints: [] }).get(0)?.program).toEqual({ image: next });
    const [before, after] = [experiment, pinned.experiment].map((one) => storedData(one, { pullsImages: true }));
    expect(after).toEqual({ ...before, version: expect.stringContaining(main), foundIn: expect.any(Function) });
  }
});

test("a network and its run agree on a tag that moves between them", async () => {
  const { store, tags } = await setUp();
  const experiment = experimentWith({ image: `${store}:main` });
  const resolved: ResolvedTags = new Map();
  const first = await pin(experiment, local, resolved);
  tags.main = "bad";
  expect((await pin(experiment, local, resolved)).images).toEqual(first.images);
});

test("the published image of an assembly is pinned as an override", async () => {
  const { store } = await setUp();
  const { chosen } = await pin(experimentWith({ image: { pull: `${store}:main`, packages: ["curl"] } }), local);
  expect(Object.values(chosen.settings.images)).toEqual([`${store}:main@${digestOf("good")}`]);
});

test("digests and unknown values stay, and an unresolved image is reported without its name", async () => {
  const { store, host } = await setUp();
  const closed = new URL(await closedOrigin()).host;
  const images = [`${store}@sha256:01`, pendingValue, `${store}:absent`, `${closed}/store:1`];
  const init = images.map((image) => ({ image, command: ["init"] }));
  const experiment = experimentWith({ image: images[0], init });
  const pinned = await pin(experiment, local);
  expect(pinned.experiment).toEqual(experiment);
  expect(pinned.unresolved).toEqual([
    { path: "network.init.2.image", reason: expect.stringContaining("404") },
    { path: "network.init.3.image", reason: expect.stringContaining("does not answer") },
  ]);
  expect(JSON.stringify([pinned.unresolved, pinned.events])).not.toMatch(new RegExp(`store|${host}|${closed}`));
});

test("a build in Docker is pinned by its ID, and a stale copy by the registry's digest", async () => {
  const { store, write, tags } = await setUp();
  const image = `${store}:main`;
  const pinnedWith = async (entry: string) => {
    await write("engine", `${image} sha256:${"a".repeat(64)} amd64 ${entry}`);
    return (await pin(experimentWith({ image }), kind)).images.network;
  };
  tags.main = "bad";
  const byId = `${image}-docker-id-${"a".repeat(24)}`;
  expect(await pinnedWith("")).toBe(byId);
  expect(await pinnedWith(`${store}@${digestOf("never pushed")}`)).toBe(byId);
  expect(await pinnedWith(`${store}@${digestOf("good")}`)).toBe(`${image}@${digestOf("bad")}`);
});

test("offline, Docker's copy is used with a warning", async () => {
  const { write } = await setUp();
  const store = `${new URL(await closedOrigin()).host}/store`;
  await write("engine", `${store} sha256:${"a".repeat(64)} amd64 ${store}@${digestOf("good")}`);
  const { images, events } = await pin(experimentWith({ image: store }), kind);
  expect(images.network).toBe(`${store}:latest-docker-id-${"a".repeat(24)}`);
  expect(events).toEqual([{ type: "warning", text: expect.stringContaining("network.image: the copy in Docker") }]);
});

test.for([
  ["an anonymous token", { access: "anonymous token" }, () => ({})],
  ["no digest header", { sendsDigest: false }, () => ({})],
  ["a password", { access: "basic" }, (host: string) => ({ auths: { [host]: { auth: basic } } })],
  [
    "a token for a password",
    { access: "token" },
    (host: string) => ({ auths: { [`http://${host}`]: { auth: basic } } }),
  ],
  ["a refresh token", { access: "token" }, (host: string) => ({ auths: { [host]: { identitytoken: "refresh" } } })],
  ["a credential helper", { access: "token" }, (host: string) => ({ credHelpers: { [host]: "stub" } })],
  ["a credential store", { access: "token" }, () => ({ credsStore: "stub" })],
] as const)("finds the digest in a registry with %s", async ([, options, configOf]) => {
  const { store, host, folder, bin } = await setUp(options);
  await writeFile(join(folder, "config.json"), JSON.stringify(configOf(host)));
  const answer = `[ "$(cat)" = ${host} ] && echo '{"Username": "user", "Secret": "password"}'`;
  await writeProgram(join(bin, "docker-credential-stub"), answer);
  expect(await registryDigest(`${store}:main`)).toEqual({ digest: digestOf("good") });
});

test("the login of another registry is not used", async () => {
  const { store, folder } = await setUp({ access: "token" });
  await writeFile(join(folder, "config.json"), JSON.stringify({ auths: { "localhost:1": { auth: basic } } }));
  expect(await registryDigest(`${store}:main`)).toMatchObject({ reason: expect.stringContaining("docker login") });
});

test("the digests notice a moved tag and a rebuild in Docker, and omit a tag without an answer", async () => {
  const { store, tags, write } = await setUp();
  const image = `${store}:main`;
  const digests = async () => {
    const { "image driver": _, ...rest } = await digestsOf(experimentWith({ image }), await chooseTarget(kind));
    return rest;
  };
  expect(await digests()).toEqual({ "image network in its registry": digestOf("good") });
  tags.main = "bad";
  expect(await digests()).toEqual({ "image network in its registry": digestOf("bad") });
  delete tags.main;
  expect(await digests()).toEqual({});
  await write("engine", `${image} sha256:aa amd64`);
  expect(await digests()).toEqual({ "image network in Docker": "sha256:aa" });
});

test("the tested images have a key for each place, and omit the versions that were replaced before the load", async () => {
  const { store, home } = await setUp();
  const web = { replicas: 1, ports: { http: 80 }, image: { packages: ["nginx"] } };
  const written = experimentWith({ image: `${store}:main`, groups: { web } }, [
    { at: "0s", upgrade: { image: `${store}:next` } },
    { at: "start", upgrade: { image: `example.org/skipped@${digestOf("skipped")}` } },
  ]);
  const { experiment, chosen } = await pin(written, local);
  const built = await describeImage(home, "packages__nginx");
  await mkdir(home.images, { recursive: true });
  await writeFile(built.archive, "");
  const running = [{ name: "web", image: built.reference, digest: digestOf("web") }];
  expect(await testedImagesOf(experiment, chosen, running)).toEqual({
    network: `${store}:next@${digestOf("next")}`,
    "network.groups.web": built.reference,
    "actions.0.upgrade": `${store}:next@${digestOf("next")}`,
  });
});
