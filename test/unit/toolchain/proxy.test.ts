import { createRequire } from "node:module";
import { expect, test } from "vitest";
import { localNodesCidr, noProxyEnv } from "../../../toolchain/proxy.ts";
import { execute } from "../../support/cli.ts";
import { deadEndProxy } from "../../support/stubs/proxy.ts";

/** Connects to a gRPC server of its own, as Pulumi's language host and the engine do. */
const connects = `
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

test.each(exceptions)("Pulumi's processes talk to each other without the proxy, with %j of the user's", async (own) => {
  const proxy = await deadEndProxy();
  const none = { no_proxy: "", NO_PROXY: "", no_grpc_proxy: "" };
  const users = { ...none, ...Object.fromEntries(variables.map((name) => [name, proxy.url])), ...own };
  const connect = async (env: NodeJS.ProcessEnv) =>
    (await execute(process.execPath, ["-e", connects, grpc], { env })).code;
  expect(await connect(users)).toBe(1); // the proxy was in the way
  proxy.asked.length = 0;
  expect(await connect({ ...users, ...noProxyEnv(users) })).toBe(0);
  expect(proxy.asked).toEqual([]);
});

test("local clusters are reached without the proxy, and what the user excepts stays excepted", () => {
  const { NO_PROXY = "", no_proxy = "", ...others } = noProxyEnv({ no_proxy: "corp.test, 10.1.0.0/16" });
  expect(NO_PROXY).toBe(no_proxy);
  expect(NO_PROXY.split(",")).toEqual(
    expect.arrayContaining(["corp.test", "10.1.0.0/16", localNodesCidr, "127.0.0.1"]),
  );
  expect(others).toEqual({});
  expect(noProxyEnv({ NO_PROXY, no_proxy })).toEqual({ NO_PROXY, no_proxy });
});

test("requests of the command itself go directly where Node heeds the proxy", async () => {
  const proxy = await deadEndProxy();
  const script = (first: string) => `${first}
    import { createServer } from "node:http";
    const server = createServer((_, response) => response.end("direct")).listen(0, "127.0.0.1", async () => {
      const { port } = server.address();
      const answer = await fetch("http://127.0.0.1:" + port).then((it) => it.text(), () => "none");
      process.stdout.write(answer, () => process.exit());
    });`;
  const env = { NODE_USE_ENV_PROXY: "1", http_proxy: proxy.url, no_proxy: "", NO_PROXY: "" };
  const answer = async (first: string) =>
    (await execute(process.execPath, ["--input-type=module", "-e", script(first)], { env })).stdout;
  expect(await answer("")).toBe("none");
  expect(await answer('import { disableGlobalProxy } from "./toolchain/proxy.ts"; disableGlobalProxy();')).toBe(
    "direct",
  );
});
