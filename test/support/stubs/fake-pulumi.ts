import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { onTestFinished, vi } from "vitest";
import { fakeTool } from "./fake-tool.ts";

/** A folder that is first on PATH and has Orrery's home in it. Ends with the test. */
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
 * Puts a fake pulumi into a folder on PATH, with a stack in a state.
 *
 * @param unknown Name for which there is no stack
 * @returns what changes pulumi was told to make, so far
 */
export async function fakePulumi(
  folder: string,
  state: { readonly version?: number; readonly deployment?: unknown },
  unknown = "none",
): Promise<() => Promise<string[]>> {
  const answer = (stdout: unknown) => [{ code: 0, stdout: JSON.stringify(stdout), stderr: "" }];
  const calls = await fakeTool(folder, "pulumi", [
    {
      pattern: `stack export * --stack ${unknown} *`,
      answers: [{ code: 255, stdout: "", stderr: `error: no stack named '${unknown}' found` }],
    },
    { pattern: "version", answers: [{ code: 0, stdout: "v3.246.0\n", stderr: "" }] }, // asked by those who look for it on PATH
    { pattern: "stack export*", answers: answer(state) },
    { pattern: "stack history*", answers: answer([]) },
    { pattern: "*", answers: answer({}) },
  ]);
  for (const program of ["pulumi-language-nodejs", "pulumi-resource-kubernetes"]) await fakeTool(folder, program, []);
  return async () =>
    (await calls()).flatMap((line) => /^(up|destroy|refresh|stack import|config set)/.exec(line)?.[0] ?? []);
}

/** The state of a stack with its namespace; without a kubeconfig, of one that was not deployed. */
export function deployedState(
  stack: string,
  namespace: { readonly name: string; readonly uid: string },
  access: { readonly kubeconfig: string | undefined; readonly context: string },
) {
  const urn = (type: string, of: string) => `urn:pulumi:${stack}::orrery::${type}::${of}`;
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
