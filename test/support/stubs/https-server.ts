import { once } from "node:events";
import type { RequestListener } from "node:http";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { KubeConfig } from "@kubernetes/client-node";
import { onTestFinished } from "vitest";

/** A test-only key for the self-signed certificate below. Clients of {@link stubApiServer} skip TLS verification. */
const key = `-----BEGIN PRIVATE KEY-----
MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgh1O+FB0SZQsTSoWl
xGMfOXfmPApEzhPAb/50zgUwhgahRANCAATOENMh79pdue6vWAmPGKvdSgQEwwF+
m8fL5NwNdHGC6cCny8Jyrv87L9nuRMW1zzcsKWjFAZTTeWgPG9tiMyW8
-----END PRIVATE KEY-----
`;
export const cert = `-----BEGIN CERTIFICATE-----
MIIBjzCCATagAwIBAgIUUip9JlKA+X64T8kI2DY1IvfNCncwCgYIKoZIzj0EAwIw
FDESMBAGA1UEAwwJMTI3LjAuMC4xMCAXDTI2MTIyMjA3MTIxNFoYDzIxMjYxMTI4
MDcxMjE0WjAUMRIwEAYDVQQDDAkxMjcuMC4wLjEwWTATBgcqhkjOPQIBBggqhkjO
PQMBBwNCAATOENMh79pdue6vWAmPGKvdSgQEwwF+m8fL5NwNdHGC6cCny8Jyrv87
L9nuRMW1zzcsKWjFAZTTeWgPG9tiMyW8o2QwYjAdBgNVHQ4EFgQUDm4n3jMyGQ1c
oBCHu0UrTyJx9WwwHwYDVR0jBBgwFoAUDm4n3jMyGQ1coBCHu0UrTyJx9WwwDwYD
VR0TAQH/BAUwAwEB/zAPBgNVHREECDAGhwR/AAABMAoGCCqGSM49BAMCA0cAMEQC
IHlUX1XFDMg8LRZHLnDt8sxpji0eOynXOj6J3iGV3yBlAiAhBm6+0qdEKT6Iytyo
ixvtUcw/fkiwkmAARjqUVqP22w==
-----END CERTIFICATE-----
`;

/** Starts an HTTPS server that runs until the test ends, and returns its address and port. */
export async function serveHttps(listener: RequestListener): Promise<string> {
  const server = createServer({ key, cert }, listener);
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => {
    server.closeAllConnections();
    server.close();
  });
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Starts a stub API server that runs until the test ends, and returns a kubeconfig that points to it. */
export async function stubApiServer(listener: RequestListener): Promise<KubeConfig> {
  const config = new KubeConfig();
  config.loadFromClusterAndUser(
    { name: "stub", server: `https://${await serveHttps(listener)}`, skipTLSVerify: true },
    { name: "stub" },
  );
  return config;
}
