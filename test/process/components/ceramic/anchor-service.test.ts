import { execFile } from "node:child_process";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { sampleGraph } from "../../../../stacks/sample.ts";
import { loadExample } from "../../../support/experiments.ts";
import { objectsOf } from "../../../support/graph.ts";

const experiment = await loadExample("ceramic", "ceramic-anchoring.yaml");

test("ganache preloads a script that redacts the account's private key from its log", async () => {
  const target = { pullsImages: false, images: (name: string) => name };
  const objects = objectsOf(await sampleGraph(experiment, { run: "a", target }));
  const { data } = objects.get("ConfigMap ganache-preload") as unknown as { data: Record<string, string> };
  const [[name = "", text = ""] = []] = Object.entries(data);
  expect(JSON.stringify(objects.get("StatefulSet ganache"))).toContain(`"--require /preload/${name}"`);
  const folder = await mkdtemp(join(tmpdir(), "orrery-ganache-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  await writeFile(join(folder, name), text);
  const key = "ab".repeat(32);
  const script = `console.log("Private Keys\\n(0) 0x${key}", 1)`;
  const env = { WALLET_KEY: key, NODE_OPTIONS: `--require ${join(folder, name)}` };
  const { stdout } = await promisify(execFile)(process.execPath, ["-e", script], { env });
  expect(stdout).toBe("Private Keys\n(0) 0x(hidden) 1\n");
});
