import { createRequire } from "node:module";
import { expect, test } from "vitest";
import { localNodesCidr, noProxyEnv } from "../../../toolchain/proxy.ts";
import { execute } from "../../support/cli.ts";
import { recordingProxy } from "../../support/stubs/proxy.ts";

/** A script that starts a gRPC server and connects to it, as Pulumi's engine and language host do. */
const connectScript = `
const grpc = require(process.argv[1]);
const server = new grpc.Server();
server.bindAsync("127.0.0.1:0", grpc.ServerCredentials.createInsecure(), (_, port) => {
  const client = new grpc.Client("127.0.0.1:" + port, grpc.credentials.createInsecure());
  client.waitForReady(Date.now() + 60000, (error) => process.exit(error ? 1 : 0));
  setInterval(() => client.getChannel().getConnectivityState(true) === 3 && process.exit(1), 50);
});`;
const grpc = createRequire(createRequire(import.meta.url).resolve("@pulumi/pulumi")).resolve("@grpc/grpc-js");

const variables = ["http_proxy", "https_proxy", "all_proxy", "grpc_proxy"].flatMap((name) => [
  name,
  name.toUpperCase(),
]);
const exceptions = [{}, { no_proxy: "corp.test" }, { NO_PROXY: "*" }, { no_proxy: "*", no_grpc_proxy: "corp.test" }];

test.each(exceptions)(
  "Pulumi's local gRPC connections bypass the proxy if the user has set %j",
  async (userExceptions) => {
    const proxy = await recordingProxy();
    const noExceptions = { no_proxy: "", NO_PROXY: "", no_grpc_proxy: "" };
    const userEnv = {
      ...noExceptions,
      ...Object.fromEntries(variables.map((name) => [name, proxy.url])),
      ...userExceptions,
    };
    const connect = async (env: NodeJS.ProcessEnv, preamble = "") =>
      (await execute(process.execPath, ["-e", preamble + connectScript, grpc], { env })).code;
    expect(await connect(userEnv)).toBe(1); // Without noProxyEnv, the proxy blocks the connection.
    proxy.requests.length = 0;
    expect(await connect({ ...userEnv, ...noProxyEnv(userEnv) })).toBe(0);
    expect(await connect(userEnv, 'require("./toolchain/proxy.ts").disableGlobalProxy();')).toBe(0);
    expect(proxy.requests).toEqual([]);
  },
);

test("adds local clusters to NO_PROXY and keeps the user's entries", () => {
  const { NO_PROXY = "", no_proxy = "", ...others } = noProxyEnv({ no_proxy: "corp.test, 10.1.0.0/16" });
  expect(NO_PROXY).toBe(no_proxy);
  expect(NO_PROXY.split(",")).toEqual(
    expect.arrayContaining(["corp.test", "10.1.0.0/16", localNodesCidr, "127.0.0.1"]),
  );
  expect(others).toEqual({});
  expect(noProxyEnv({ NO_PROXY, no_proxy })).toEqual({ NO_PROXY, no_proxy });
});

test("disableGlobalProxy makes the CLI's requests bypass the proxy even if NODE_USE_ENV_PROXY is set", async () => {
  const proxy = await recordingProxy();
  const script = (preamble: string) => `${preamble}
    import { createServer } from "node:http";
    const server = createServer((_, response) => response.end("direct")).listen(0, "127.0.0.1", async () => {
      const { port } = server.address();
      const answer = await fetch("http://127.0.0.1:" + port).then((it) => it.text(), () => "none");
      process.stdout.write(answer, () => process.exit());
    });`;
  const env = { NODE_USE_ENV_PROXY: "1", http_proxy: proxy.url, no_proxy: "", NO_PROXY: "" };
  const responseWith = async (preamble: string) =>
    (await execute(process.execPath, ["--input-type=module", "-e", script(preamble)], { env })).stdout;
  expect(await responseWith("")).toBe(""); // The proxy answers without a body.
  expect(await responseWith('import { disableGlobalProxy } from "./toolchain/proxy.ts"; disableGlobalProxy();')).toBe(
    "direct",
  );
});
