import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { pipeline } from "node:stream";
import { connect, createServer, type TLSSocket } from "node:tls";
import type { KubeConfig } from "@kubernetes/client-node";
import { run } from "../../../toolchain/exec.ts";
import { accessKey, clusterPort, type EmulatedAws } from "./emulated-aws.ts";

/** Returns true for the form of token that `aws eks get-token` issues. Its signature is not verified. */
function hasEksToken(request: string): boolean {
  const [, encoded] = /^authorization: Bearer k8s-aws-v1\.(\S+)/im.exec(request) ?? [];
  const query = URL.parse(Buffer.from(encoded ?? "", "base64url").toString())?.searchParams;
  return (
    query?.get("Action") === "GetCallerIdentity" &&
    query.get("X-Amz-SignedHeaders")?.includes("x-k8s-aws-id") === true &&
    query.get("X-Amz-Credential")?.startsWith(`${accessKey}/`) === true
  );
}

/**
 * Serves another cluster at the endpoint of the emulated ones. A connection whose first request has an EKS token is
 * forwarded with the credentials of `upstream`, and any other gets status 401.
 */
export async function serveApiEndpoint(aws: EmulatedAws, upstream: KubeConfig) {
  const { key, cert } = await createCertificate(aws.folder);
  const { server: url = "", caData } = upstream.getCurrentCluster() ?? {};
  const { certData, keyData } = upstream.getCurrentUser() ?? {};
  const decode = (data = ""): Buffer => Buffer.from(data, "base64");
  const { hostname: host, port } = new URL(url);
  const target = { host, port: Number(port), ca: decode(caData), cert: decode(certData), key: decode(keyData) };
  const connections = { accepted: 0, rejected: 0 };

  const forward = (client: TLSSocket, request: Buffer): void => {
    if (!hasEksToken(request.toString("latin1"))) {
      connections.rejected += 1;
      client.end("HTTP/1.1 401 Unauthorized\r\nContent-Length: 0\r\nConnection: close\r\n\r\n");
      return;
    }
    connections.accepted += 1;
    const apiServer = connect(target);
    apiServer.write(request);
    pipeline(client, apiServer, client, () => client.destroy());
  };
  const server = createServer({ key, cert }, (client) => {
    client.on("error", () => client.destroy()).once("data", (request: Buffer) => forward(client, request));
  });
  const socket = join(aws.folder, "api.sock");
  await once(server.listen(socket), "listening");
  const relayArgs = [process.execPath, resolve("test/support/eks/relay.ts"), String(clusterPort), socket];
  const relay = spawn("nsenter", [...aws.namespace, ...relayArgs], { stdio: ["ignore", "pipe", "inherit"] });
  await once(relay.stdout, "data");
  const close = (): void => {
    relay.kill();
    server.close();
  };
  return { certificateAuthority: cert.toString("base64"), connections, close };
}

async function createCertificate(folder: string): Promise<{ readonly key: Buffer; readonly cert: Buffer }> {
  const subject = ["-subj", "/CN=emulated-eks", "-addext", "subjectAltName=IP:127.0.0.1"];
  const files = ["-keyout", "api.key", "-out", "api.crt"];
  await run("openssl", ["req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "1", ...subject, ...files], {
    cwd: folder,
  });
  return { key: await readFile(join(folder, "api.key")), cert: await readFile(join(folder, "api.crt")) };
}
