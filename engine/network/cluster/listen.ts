import type { Server } from "node:net";
import { EnvironmentError, messageOf } from "../../../schema/errors.ts";

/**
 * Starts a server listening on 127.0.0.1.
 *
 * @param port The port, or 0 for any free port
 * @returns `http://127.0.0.1:<port>`
 * @throws EnvironmentError if the port is in use
 */
export async function listenLocally(server: Server, port: number): Promise<string> {
  await new Promise<void>((resolve, reject) => {
    server.once("error", reject);
    server.listen(port, "127.0.0.1", resolve);
  }).catch((error: unknown) => {
    const what = `Cannot listen on port ${port}: ${messageOf(error)}.`;
    throw new EnvironmentError(what, "Choose another with --port.", { cause: error });
  });
  const address = server.address();
  return `http://127.0.0.1:${typeof address === "object" && address !== null ? address.port : port}`;
}
