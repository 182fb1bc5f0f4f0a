import { spawn } from "node:child_process";
import { once } from "node:events";
import { resolve } from "node:path";
import { expect, onTestFinished } from "vitest";
import { execute } from "./cli.ts";

interface MemberAccess {
  /** A member with a volume at `/data` and a port named `http`. */
  readonly member: string;
  /** A path for which that port returns status 200. */
  readonly path: string;
  /** The options that select the experiment and its cluster. */
  readonly options: readonly string[];
  readonly env: NodeJS.ProcessEnv;
  /** The command prefix that enters the network namespace from which the cluster is reachable. */
  readonly enter?: readonly string[];
}

/** Checks the streams and the exit code of `orrery exec`, and a request through `orrery open`. */
export async function expectExecAndOpen({ member, path, options, env, enter = [] }: MemberAccess): Promise<void> {
  const [program = "", ...node] = [...enter, process.execPath];
  const orrery = [...node, resolve("cli/orrery.js")];
  const script = "tr a-z A-Z; find /data -type f >&2; exit 7";
  const args = [...orrery, "exec", member, ...options, "--", "sh", "-c", script];
  expect(await execute(program, args, { env, input: "some input" })).toEqual({
    code: 7,
    stdout: "SOME INPUT",
    stderr: expect.stringMatching(/^\/data\/\w/m),
  });

  const open = spawn(program, [...orrery, "open", `${member}:http`, ...options], {
    env: { ...process.env, ...env },
    stdio: ["ignore", "pipe", "inherit"],
  });
  onTestFinished(() => void open.kill());
  const exit = once(open, "exit");
  const url = String(await Promise.race([once(open.stdout, "data"), exit])).trim();
  expect(url).toMatch(/^http:\/\/127\.0\.0\.1:\d+$/);
  const request = `fetch("${url}${path}").then(({ status }) => process.stdout.write(String(status)))`;
  expect(await execute(program, [...node, "--eval", request])).toMatchObject({ stdout: "200" });
  open.kill("SIGINT");
  expect(await exit).toEqual([0, null]);
}
