import { Writable } from "node:stream";
import { Exec, type KubeConfig, type V1Status } from "@kubernetes/client-node";
import { RunFailure } from "../../../schema/errors.ts";
import type { PodCommand } from "../../../schema/run/spec.ts";

/**
 * Runs a command in a container.
 *
 * @param onOutput Called whenever the command writes to standard output
 * @returns the command's standard output
 * @throws RunFailure if the command cannot be started or reports a failure
 */
export async function runInPod(
  config: KubeConfig,
  { namespace, pod }: { readonly namespace: string; readonly pod: string },
  { container, command }: PodCommand,
  onOutput = () => {},
): Promise<string> {
  const written = { output: "", errors: "" };
  const collectInto = (key: keyof typeof written, onWrite = () => {}) =>
    new Writable({
      write(chunk, _, done) {
        written[key] += chunk;
        onWrite();
        done();
      },
    });
  const ended = Promise.withResolvers<V1Status>();
  const socket = await new Exec(config)
    .exec(
      namespace,
      pod,
      container,
      [...command],
      collectInto("output", onOutput),
      collectInto("errors"),
      null,
      false,
      ended.resolve,
    )
    .catch(({ message }: { readonly message: string }) => {
      throw new RunFailure(`${pod} cannot run commands: ${message}; retry when \`status\` lists it`);
    });
  // If the container crashes, the connection closes without a status.
  socket.addEventListener("close", () => ended.resolve({}));
  const { status, message } = await ended.promise;
  if (status === "Failure") throw new RunFailure(`${pod}: ${written.errors.trim() || message}`);
  return written.output;
}
