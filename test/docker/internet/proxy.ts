/**
 * The only way out of a private engine's network namespace. The proxy answers for the hosts of official downloads itself,
 * and connects package managers to their registries.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createReadStream, statSync } from "node:fs";
import { readFile, writeFile } from "node:fs/promises";
import http from "node:http";
import https from "node:https";
import { connect, type Server, type Socket } from "node:net";
import { join } from "node:path";
import { run } from "../../../toolchain/exec.ts";
import { bridgeAddress } from "../engine.ts";

const port = 3128;

export interface ProxyOptions {
  /** The folder for certificates. */
  readonly folder: string;
  /** The command prefix for the engine's network namespace. */
  readonly enter: readonly string[];
  /** The files to serve, by URL. Other paths of their hosts get status 404. */
  readonly files: ReadonlyMap<string, string>;
  /** Further URLs for whose hosts every request gets status 404. */
  readonly emptyOrigins: readonly string[];
}

export interface StubProxy {
  /** A file with the certificates that this machine trusts, and that of the proxy. */
  readonly certificates: string;
  /** The URLs of the files that have been downloaded. */
  readonly served: ReadonlySet<string>;
  readonly stop: () => void;
}

/** Returns the environment variables with which programs use the proxy, and trust the certificates in a file. */
export const proxyVariables = (certificates: string): Record<string, string> => ({
  http_proxy: `http://${bridgeAddress}:${port}`,
  https_proxy: `http://${bridgeAddress}:${port}`,
  CARGO_HTTP_CAINFO: certificates,
  NODE_EXTRA_CA_CERTS: certificates,
  REQUESTS_CA_BUNDLE: certificates,
  SSL_CERT_FILE: certificates,
});

/** Addresses and names that belong to the cluster mean something else outside its namespace, so they are refused. */
const isPublicSite = (url: URL): boolean =>
  url.port === "" && /\.[a-z]+$/.test(url.hostname) && !/\.(local|localhost|internal|svc|test)$/.test(url.hostname);

export async function startProxy({ folder, enter, files, emptyOrigins }: ProxyOptions): Promise<StubProxy> {
  const hosts = new Set([...files.keys(), ...emptyOrigins].map((url) => new URL(url).hostname));
  const identity = await createCertificate(folder, [...hosts]);
  const certificates = join(folder, "certificates.pem");
  await writeFile(certificates, (await readFile("/etc/ssl/certs/ca-certificates.crt", "utf8")) + identity.cert);

  const served = new Set<string>();
  const downloads = https.createServer(identity, (request, response) => {
    const url = new URL(`https://${request.headers.host}${request.url}`).href;
    const file = files.get(url);
    if (file === undefined) return void response.writeHead(404).end();
    served.add(url);
    createReadStream(file).pipe(response.writeHead(200, { "content-length": statSync(file).size }));
  });
  const proxy = http.createServer(forwardRequest);
  proxy.on("connect", (request, client: Socket) => {
    const url = new URL(`https://${request.url}`);
    client.on("error", () => client.destroy());
    if (!isPublicSite(url)) return void client.end("HTTP/1.1 403 Forbidden\r\n\r\n");
    client.write("HTTP/1.1 200 Connection established\r\n\r\n");
    if (hosts.has(url.hostname)) return void downloads.emit("connection", client);
    const server = connect(443, url.hostname).on("error", () => client.destroy());
    client.on("close", () => server.destroy());
    client.pipe(server).pipe(client);
  });
  const listener = await listenInNamespace(enter);
  listener.on("connection", (socket) => proxy.emit("connection", socket));
  return { certificates, served, stop: () => void listener.close() };
}

/** Forwards a request without TLS, as apt sends them. */
function forwardRequest(request: http.IncomingMessage, response: http.ServerResponse): void {
  const url = URL.parse(request.url ?? "");
  if (url?.protocol !== "http:" || !isPublicSite(url)) {
    response.writeHead(403).end();
    return;
  }
  const forwarded = http.request(url, { method: request.method, headers: request.headers }, (answer) => {
    answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers));
  });
  request.pipe(forwarded.on("error", (error) => response.destroy(error)));
}

/** Returns a socket that listens in another network namespace, while this process stays in its own. */
async function listenInNamespace(enter: readonly string[]): Promise<Server> {
  const [program = "", ...args] = [...enter, process.execPath, join(import.meta.dirname, "listen.ts")];
  const child = spawn(program, [...args, bridgeAddress, String(port)], {
    stdio: ["ignore", "ignore", "inherit", "ipc"],
  });
  const [, listener] = await once(child, "message", { signal: AbortSignal.timeout(60_000) });
  child.kill();
  return listener;
}

async function createCertificate(folder: string, hosts: readonly string[]): Promise<{ key: string; cert: string }> {
  const keyFile = join(folder, "proxy.key");
  const names = `subjectAltName=${hosts.map((host) => `DNS:${host}`).join(",")}`;
  const subject = ["-subj", "/CN=Orrery test proxy", "-addext", names, "-days", "1"];
  const cert = await run("openssl", ["req", "-x509", "-newkey", "rsa:2048", "-nodes", "-keyout", keyFile, ...subject]);
  return { key: await readFile(keyFile, "utf8"), cert };
}
