import { request as httpRequest } from "undici";
import type { CaptureItem } from "../../../schema/capture/plan.ts";
import { captureRequestSchema } from "../../../schema/capture/section.ts";
import type { PodRecord } from "../../../schema/network/member-pods.ts";
import { type Endpoint, type PodCommand, podShell } from "../../../schema/run/spec.ts";
import { portOf } from "../../../schema/systems/custom-pods.ts";
import { clientOf, clientSchema } from "../../custom/parameters.ts";
import { responseVariablesOf } from "../../custom/parse-response.ts";
import { compileRequest, urlWithPort } from "../../custom/requests.ts";
import { findRpcError } from "../../custom/rpc-errors.ts";
import { compileSingleRequest } from "../../custom/single-request.ts";
import { formatExecResult } from "../faults/signal-scripts.ts";
import type { CaptureContext, CaptureOutput, CaptureSource } from "./context.ts";

/** Only the start of a response is examined for an error, and a failed command is quoted up to this length. */
const errorLengths = { response: 4_096, quoted: 400 };

/**
 * Prints the file `$1`, or the folder `$1` as a tar archive. A running container's file system is visible through its
 * processes. Without one, the shell container's own mounts of the volumes remain.
 */
const readPathScript = `
for root in /proc/[0-9]*/root; do
  [ "$root" != /proc/1/root ] && [ ! "$root" -ef / ] && [ -e "$root$1" ] && break
  root=
done 2> /dev/null
[ -e "$root$1" ] || { echo "$1 does not exist in a volume or in a running container" >&2; exit 1; }
if [ -d "$root$1" ]; then exec tar -c -f - -C "$root$1" .; else exec cat "$root$1"; fi
`;

/** Returns the function that reads a request, a command or a path from one member. */
export function itemSource(
  item: CaptureItem,
  endpoint: Endpoint,
  record: PodRecord,
  context: CaptureContext,
): CaptureSource {
  if ("request" in item) return (output) => sendRequest(item.request, endpoint, output, context);
  // BusyBox's shell finds its own programs without a PATH.
  const inShell = (script: string, words: readonly string[]) => [...podShell.command, "-c", script, "sh", ...words];
  if ("path" in item) {
    const command = inShell(readPathScript, [item.path]);
    return (output) => runCommand(record.pod, { container: podShell.container, command }, output, context);
  }
  const container = item.container ?? record.containers[0]?.name ?? podShell.container;
  const command = container === podShell.container ? inShell('exec "$@"', item.command) : item.command;
  return (output) => runCommand(record.pod, { container, command }, output, context);
}

async function runCommand(
  pod: string,
  command: PodCommand,
  { write, signal }: CaptureOutput,
  { spec, plan, kubernetes }: CaptureContext,
): Promise<void> {
  const options = { limitMs: plan.timeoutMs, onStdout: write, signal };
  const result = await kubernetes.exec(spec.pods.namespace, pod, command, options);
  if (result.failure !== undefined) throw new Error(formatExecResult(result).slice(-errorLengths.quoted));
}

async function sendRequest(
  planned: unknown,
  endpoint: Endpoint,
  { write, signal }: CaptureOutput,
  { spec, plan }: CaptureContext,
): Promise<void> {
  const request = captureRequestSchema.parse(planned);
  const client = spec.system === "custom" ? clientSchema.parse(spec.parameters) : { ports: {}, operations: {} };
  const values = { key: "", value: "" };
  if (request.call !== undefined) {
    const { body } = await compileSingleRequest(request, client, plan.timeoutMs)(endpoint, values);
    return write(Buffer.from(body));
  }
  // In contrast to other requests, the response may be large or binary, so it is streamed.
  const { method, path, headers = {}, body } = compileRequest(request)(values);
  const url = new URL(path, urlWithPort(endpoint, portOf(clientOf(client, endpoint.group).ports, request.port)));
  const content = typeof body === "function" ? { body: body() } : {};
  const { statusCode: status, body: chunks } = await httpRequest(url, {
    method,
    headers,
    signal,
    reset: true,
    ...content,
  });
  let start = "";
  for await (const chunk of chunks) {
    if (start.length < errorLengths.response) start += chunk.subarray(0, errorLengths.response);
    write(chunk);
  }
  const rpcError = findRpcError(responseVariablesOf({ kind: "answer", status, body: start }).json);
  if (rpcError !== undefined) throw new Error(rpcError.message.slice(0, errorLengths.quoted));
  if (status >= 300) throw new Error(`the member responded with HTTP ${status}`);
}
