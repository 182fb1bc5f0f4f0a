import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { stubChain, stubSection } from "../../../support/chains/stub-chain.ts";
import { orrery } from "../../../support/cli.ts";
import { temporaryFolder } from "../../../support/toolchain.ts";

/** Runs the command against a stub chain, for a network whose only operation calls a connector program. */
async function checkWith(chain: object) {
  const { endpoints, close } = await stubChain(1, 50);
  onTestFinished(close);
  const network = {
    system: "custom",
    image: "example.org/node:1",
    ports: { rpc: 26657 },
    connector: { command: ["connector"] },
    operations: { transfer: { call: "transfer", transaction: "body" } },
    chain,
  };
  const workload = { operations: { transfer: 1 }, arrival: { rate: "1/s" }, phases: { measure: "30s" } };
  const file = join(await temporaryFolder(), "chain.yaml");
  await writeFile(file, JSON.stringify({ schema: "orrery/v1", name: "chain", network, workload }));
  return await orrery(["conformance", file, endpoints[0]?.url ?? ""]);
}

test("with a URL, the HTTP requests are checked, and those of a connector program are named as not checked", async () => {
  const { code, stdout, stderr } = await checkWith(stubSection.chain);
  expect(code, stderr).toBe(0);
  expect(stdout).toContain("kept    chain.block gives each height its own hash");
  expect(stdout).not.toContain("transfer");
  expect(stderr).toMatch(/not checked, because the connector runs in its own image:\s+operations\.transfer\./);
});

test("a URL is refused if every rule needs the connector program", async () => {
  const { code, stderr } = await checkWith({ ...stubSection.chain, head: { call: "head", height: "body" } });
  expect(code, stderr).toBe(3);
  expect(stderr).toContain("the connector runs in its own image");
});
