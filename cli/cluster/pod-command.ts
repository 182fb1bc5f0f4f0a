import { Writable } from "node:stream";
import { Exec, type KubeConfig, type V1Status } from "@kubernetes/client-node";
import { RunFailure } from "../../schema/errors.ts";
import type { PodCommand } from "../../schema/run/spec.ts";

/**
 * Runs a command in a container.
 *
 * @param onOutput Is told when it writes something
 * @returns what it wrote
 * @throws RunFailure when it cannot be started or says that it failed
 */
export async function runInPod(
  config: KubeConfig,
  { namespace, pod }: { readonly namespace: string; readonly pod: string },
  { container, command }: PodCommand,
  onOutput = () => {},
): Promise<string> {
  const written = { output: "", errors: "" };
  const into = (key: keyof typeof written, tell = () => {}) =>
    new Writable({
      write(chunk, _, done) {
        written[key] += chunk;
        tell();
        done();
      },
    });
  const ended = Promise.withResolvers<V1Status>();
  const socket = await new Exec(config)
    .exec(namespace, pod, container, [...command], into("output", onOutput), into("errors"), null, false, ended.resolve)
    .catch(({ message }: { readonly message: string }) => {
      throw new RunFailure(`${pod} cannot run commands: ${message}; retry when \`status\` lists it`);
    });
  socket.addEventListener("close", () => ended.resolve({})); // a crash ends the shell as well
  const { status, message } = await ended.promise;
  if (status === "Failure") throw new RunFailure(`${pod}: ${written.errors.trim() || message}`);
  return written.output;
}
