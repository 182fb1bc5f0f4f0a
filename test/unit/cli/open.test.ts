import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { jaegerWithoutUi } from "../../../cli/commands/open.ts";
import { instanceLabel } from "../../../components/kubernetes/labels.ts";

async function openJaegerThatServes(page: string) {
  const server = createServer((_, response) => response.end(page)).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return await jaegerWithoutUi(url, { metadata: { labels: { [instanceLabel]: "kv" } } });
}

test("only a Jaeger without a UI causes a warning, which names the report that draws the traces", async () => {
  expect(await openJaegerThatServes("<title>Jaeger UI</title>")).toBeUndefined();
  expect(await openJaegerThatServes("This is a placeholder for the Jaeger UI home page.")).toEqual({
    queryUrl: expect.stringContaining("/api/traces?"),
    warning: expect.stringMatching(/has no web UI.*`orrery open report kv`/),
  });
});
