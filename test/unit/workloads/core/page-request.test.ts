import { once } from "node:events";
import { createServer, type IncomingMessage, type RequestListener } from "node:http";
import { type AddressInfo, createServer as createTcpServer, type Server } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { type PageRequest, requestPage } from "../../../../workloads/core/page-request.ts";

const never = new AbortController().signal;

async function listen(server: Server): Promise<string> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

async function ask(respond: RequestListener, settings: Partial<PageRequest> = {}) {
  const requests: IncomingMessage[] = [];
  const url = await listen(createServer(respond).on("request", (request) => requests.push(request)));
  return { answer: await requestPage({ url, limitMs: 60_000, ...settings }, never), requests };
}

const redirecting =
  (location: string): RequestListener =>
  (request, response) =>
    (request.url === "/" ? response.writeHead(302, { location }) : response.writeHead(502)).end();

test("sends the host and the scheme of the Ingress, and does not wait for the body", async () => {
  const { answer, requests } = await ask((_, response) => response.write("endless"), { host: "app.test", tls: true });
  expect(answer).toEqual({ path: "/", status: 200 });
  expect(requests).toMatchObject([{ method: "GET", headers: { host: "app.test", "x-forwarded-proto": "https" } }]);
});

test.each(["/blocks?key=1", "blocks?key=1", "http://app.test/blocks?key=1"])(
  "follows a redirect to %s at the same backend, and does not record the query",
  async (location) => {
    const { answer, requests } = await ask(redirecting(location), { host: "app.test" });
    expect(answer).toEqual({ path: "/blocks", status: 502 });
    expect(requests.map(({ url }) => url)).toEqual(["/", "/blocks?key=1"]);
  },
);

test.each([
  ["another site", "http://login.test/", 1],
  ["a malformed URL", "http://[", 1],
  ["itself", "/", 6],
])("accepts a redirect to %s as the answer", async (_, location, count) => {
  const { answer, requests } = await ask(redirecting(location), { host: "app.test" });
  expect(answer).toEqual({ path: "/", status: 302 });
  expect(requests).toHaveLength(count);
});

test.each([
  ["+OK ready\r\n", "not HTTP"],
  ["HTTP/1.1 101 Switching\r\nConnection: upgrade\r\nUpgrade: other\r\n\r\n", "not HTTP"],
  ["", "ECONNRESET"],
])("names the reason if a server sends %j", async (text, status) => {
  const url = await listen(createTcpServer((socket) => socket.once("data", () => socket.end(text))));
  expect(await requestPage({ url, limitMs: 60_000 }, never)).toEqual({ path: "/", status });
});

test("reports a server that hangs", async () => {
  expect((await ask(() => undefined, { limitMs: 1 })).answer).toEqual({ path: "/", status: "timeout" });
});

test("returns no answer if the name does not resolve, or if the worker has ended", async () => {
  const url = await listen(createServer());
  const failing = () => Promise.reject(new Error("EAI_AGAIN"));
  expect(await requestPage({ url, limitMs: 60_000 }, never, failing)).toBeUndefined();
  expect(await requestPage({ url, limitMs: 60_000 }, AbortSignal.abort())).toBeUndefined();
});
