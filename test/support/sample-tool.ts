import { createHash, randomUUID } from "node:crypto";
import { mkdir, writeFile } from "node:fs/promises";
import { delimiter, join } from "node:path";
import { exec } from "../../toolchain/exec.ts";
import type { ToolSpec } from "../../toolchain/tool-spec.ts";
import { serve, temporaryFolder } from "./toolchain.ts";

export const script = "#!/bin/sh\necho widget 1.2.3\n";
export const digest = (text: string) => createHash("sha256").update(text).digest("hex");
export const systemPath = ["/usr/local/go/bin", "/usr/local/bin", "/usr/bin", "/bin"].join(delimiter);
export const hasGo = (await exec("sh", ["-c", "command -v go"])).code === 0;

/** Returns the spec of a sample tool, with a release at `origin` if one is given. */
export function widget(origin: string | undefined, overrides: Partial<ToolSpec> = {}): ToolSpec {
  return {
    version: "1.2.3",
    programs: ["widget"],
    anySystem: true,
    probe: { command: ["widget"], pattern: /widget (\d+\.\d+\.\d+)/, min: "1.2.0", below: "2.0.0" },
    ...(origin === undefined
      ? {}
      : {
          release: [
            {
              url: `${origin}/widget`,
              programs: "widget",
              checksums: `${origin}/widget.sha256`,
            },
          ],
        }),
    ...overrides,
  };
}

export async function releaseServer(body = script, checksum = digest(body)) {
  const requests: string[] = [];
  const origin = await serve((request, response) => {
    requests.push(`${request.method} ${request.url}`);
    response.end(request.url === "/widget.sha256" ? checksum : request.url === "/widget" ? body : "");
  });
  return { origin, requests };
}

/** Creates a Go module without dependencies whose program prints the same version as the release. */
export async function goModule(): Promise<{ sources: string; build: NonNullable<ToolSpec["build"]> }> {
  const sources = await temporaryFolder();
  await mkdir(join(sources, "widget"));
  await writeFile(join(sources, "go.mod"), "module example.test/widget\n\ngo 1.21\n");
  await writeFile(join(sources, "go.sum"), "");
  // The random comment defeats Go's build cache, so that there is always something to compile.
  const main = `package main\n\nfunc main() { println("widget 1.2.3") } // ${randomUUID()}\n`;
  await writeFile(join(sources, "widget/main.go"), main);
  return {
    sources,
    build: [{ module: "", package: "./widget", output: "widget" }],
  };
}
