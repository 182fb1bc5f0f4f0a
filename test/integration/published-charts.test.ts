/** Downloads the example chart with the real Helm, from a repository and from an OCI registry on the loopback interface. */
import { randomInt } from "node:crypto";
import { readFile, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { run } from "../../toolchain/exec.ts";
import { orrery } from "../support/cli.ts";
import { copyExampleChart } from "../support/example-chart.ts";
import { digestOf } from "../support/gate/registry.ts";
import { cert, serveHttps } from "../support/stubs/https-server.ts";

const manifestType = "application/vnd.oci.image.manifest.v1+json";
const descriptorOf = (mediaType: string, content: Buffer | string) => ({
  mediaType,
  digest: digestOf(content),
  size: content.length,
});

/** Returns the files of a server that is both a chart repository and an OCI registry, by their paths. */
function publishedFiles(archive: Buffer, version: string): Map<string, Buffer | string> {
  const chart = { apiVersion: "v2", name: "validators", version };
  const config = JSON.stringify(chart);
  const manifest = JSON.stringify({
    schemaVersion: 2,
    mediaType: manifestType,
    config: descriptorOf("application/vnd.cncf.helm.config.v1+json", config),
    layers: [descriptorOf("application/vnd.cncf.helm.chart.content.v1.tar+gzip", archive)],
  });
  const index = { apiVersion: "v1", entries: { validators: [{ ...chart, urls: ["validators.tgz"] }] } };
  return new Map<string, Buffer | string>([
    ["/index.yaml", JSON.stringify(index)],
    ["/validators.tgz", archive],
    [`/v2/validators/manifests/${version}`, manifest],
    [`/v2/validators/manifests/${digestOf(manifest)}`, manifest],
    [`/v2/validators/blobs/${digestOf(config)}`, config],
    [`/v2/validators/blobs/${digestOf(archive)}`, archive],
  ]);
}

async function publishExample() {
  const file = await copyExampleChart();
  const folder = dirname(file);
  // Orrery's cache outlives the test, so each test publishes a version that is not in it.
  const version = `1.0.${randomInt(2 ** 31)}`;
  await run("tar", ["-czf", join(folder, "validators.tgz"), "-C", folder, "validators"]);
  const files = publishedFiles(await readFile(join(folder, "validators.tgz")), version);
  const requests: string[] = [];
  const host = await serveHttps(({ url = "" }, response) => {
    requests.push(url);
    const content = files.get(url);
    if (content === undefined) return void response.writeHead(404).end();
    const type = url.includes("/manifests/") ? manifestType : "application/octet-stream";
    const headers = { "content-type": type, "content-length": content.length };
    response.writeHead(200, { ...headers, "docker-content-digest": digestOf(content) }).end(content);
  });
  await writeFile(join(folder, "ca.pem"), cert);
  const render = (release: object) =>
    orrery(["render", file, "--set", `network.deploy=[${JSON.stringify(release)}]`], {
      SSL_CERT_FILE: join(folder, "ca.pem"),
    });
  return { host, version, requests, render };
}

// On macOS, Helm ignores SSL_CERT_FILE.
test.skipIf(process.platform !== "linux").for([
  ["a repository", (host: string) => ({ helm: "validators", repo: `https://${host}` })],
  ["an OCI registry", (host: string) => ({ helm: `oci://${host}/validators` })],
] as const)("a chart from %s is downloaded once, and a missing version is named", async ([, releaseAt]) => {
  const { host, version, requests, render } = await publishExample();
  const rendered = { code: 0, stdout: expect.stringContaining("kind: StatefulSet") };
  expect(await render({ ...releaseAt(host), version })).toMatchObject(rendered);
  expect(requests.splice(0)).not.toEqual([]);
  expect(await render({ ...releaseAt(host), version })).toMatchObject(rendered);
  expect(requests).toEqual([]);
  const missing = await render({ ...releaseAt(host), version: "9.9.9" });
  expect(missing).toMatchObject({ code: 3, stderr: expect.stringMatching(/deploy\[0\].*9\.9\.9.*not found/) });
  expect(missing.stderr).not.toContain("actions[0]");
});
