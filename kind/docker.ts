import { EnvironmentError } from "../schema/errors.ts";
import { docker, dockerEngineError, lastLine } from "../toolchain/docker-engine.ts";
import type { ExecOptions } from "../toolchain/exec.ts";

/** Returns the container state of each node in a kind cluster, such as `running` or `exited`, by node name. */
export async function nodeStates(cluster: string, options: ExecOptions = {}): Promise<Map<string, string>> {
  const filter = `label=io.x-k8s.kind.cluster=${cluster}`;
  const result = await docker(["ps", "--all", "--filter", filter, "--format", "{{.Names}} {{.State}}"], options);
  if (result.code !== 0) throw dockerEngineError(lastLine(result));
  const lines = result.stdout.split("\n").filter((line) => line !== "");
  return new Map(lines.map((line) => line.split(" ", 2) as [string, string]));
}

/** Returns the references of the images on a node. */
export async function nodeImages(node: string, options: ExecOptions = {}): Promise<Set<string>> {
  const args = ["exec", "--privileged", node, "ctr", "--namespace", "k8s.io", "images", "list", "--quiet"];
  const result = await docker(args, options);
  if (result.code !== 0) throw toDockerError(`The images of node ${node} cannot be listed`, lastLine(result));
  return new Set(result.stdout.split("\n").filter((line) => line !== ""));
}

/** Converts a Docker failure message to an error with a suggested fix. */
export function toDockerError(what: string, message: string): EnvironmentError {
  if (/no space left on device/i.test(message)) {
    return new EnvironmentError(
      `${what}: the disk of Docker is full (${message}).`,
      "Free some space: docker system df shows what is used, docker system prune removes what nothing uses.",
    );
  }
  const port = /(?:bind|listen)[^:]*?(?: for)? ?(\S*:\d+)?.*(?:address already in use|port is already allocated)/i.exec(
    message,
  );
  if (port !== null) {
    return new EnvironmentError(
      `${what}: a port is taken${port[1] === undefined ? "" : ` (${port[1]})`}: ${message}.`,
      "Stop the process that listens on that port, or choose another port: --target-option http-port=<port>, https-port=<port>.",
    );
  }
  return new EnvironmentError(`${what}: ${message}.`, "Check `docker info` and `docker ps --all`.");
}
