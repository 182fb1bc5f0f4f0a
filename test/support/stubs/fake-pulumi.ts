import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { onTestFinished, vi } from "vitest";
import { fakeTool } from "./fake-tool.ts";

/** Creates a temporary folder that is first on the PATH and contains Orrery's home. It is removed after the test. */
export async function fakeHome(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), "orrery-stack-"));
  onTestFinished(async () => {
    vi.unstubAllEnvs();
    await rm(folder, { recursive: true, force: true });
  });
  vi.stubEnv("PATH", [folder, process.env.PATH].join(delimiter));
  vi.stubEnv("ORRERY_HOME", join(folder, "home"));
  vi.stubEnv("ORRERY_CACHE", undefined);
  vi.stubEnv("ORRERY_OFFLINE", "1");
  return folder;
}

/**
 * Writes a fake `pulumi` executable, which exports the given stack state, to a folder on the PATH.
 *
 * @param missingStack The name of a stack that does not exist
 * @returns a function that lists the state-changing commands that were run so far
 */
export async function fakePulumi(
  folder: string,
  state: { readonly version?: number; readonly deployment?: unknown },
  missingStack = "none",
): Promise<() => Promise<string[]>> {
  const jsonOutput = (stdout: unknown) => [{ code: 0, stdout: JSON.stringify(stdout), stderr: "" }];
  const calls = await fakeTool(folder, "pulumi", [
    {
      pattern: `stack export * --stack ${missingStack} *`,
      answers: [{ code: 255, stdout: "", stderr: `error: no stack named '${missingStack}' found` }],
    },
    { pattern: "version", answers: [{ code: 0, stdout: "v3.246.0\n", stderr: "" }] }, // The PATH lookup runs this.
    { pattern: "stack export*", answers: jsonOutput(state) },
    { pattern: "stack history*", answers: jsonOutput([]) },
    { pattern: "*", answers: jsonOutput({}) },
  ]);
  for (const program of ["pulumi-language-nodejs", "pulumi-resource-kubernetes"]) await fakeTool(folder, program, []);
  return async () =>
    (await calls()).flatMap((line) => /^(up|destroy|refresh|stack import|config set)/.exec(line)?.[0] ?? []);
}

/** Returns the state of a stack that contains a namespace. Without a kubeconfig, the state has no resources. */
export function deployedState(
  stack: string,
  namespace: { readonly name: string; readonly uid: string },
  access: { readonly kubeconfig: string | undefined; readonly context: string },
) {
  const urn = (type: string, resourceName: string) => `urn:pulumi:${stack}::orrery::${type}::${resourceName}`;
  const provider = urn("pulumi:providers:kubernetes", "cluster");
  const resources = [
    { urn: urn("pulumi:pulumi:Stack", stack), type: "pulumi:pulumi:Stack", outputs: { namespace: namespace.name } },
    { urn: provider, id: "8ed9", type: "pulumi:providers:kubernetes", inputs: access },
    {
      urn: urn("kubernetes:core/v1:Namespace", namespace.name),
      id: namespace.name,
      type: "kubernetes:core/v1:Namespace",
      provider: `${provider}::8ed9`,
      outputs: { metadata: namespace },
    },
  ];
  return { version: 3, deployment: { resources: access.kubeconfig === undefined ? [] : resources } };
}
