/** The connector of this process. A driver or a conductor has one caller's identity, and at most one program. */
import { type Caller, pipesVariable, secretVariablePrefix } from "../../../schema/run/connector-protocol.ts";
import { openPipes } from "./pipes.ts";
import { ProgramSession } from "./program-session.ts";

/** The conductor is no worker. It gets the index 0, so that a connector that looks up its worker's keys can start. */
export const conductorCaller = (workers = 1): Caller => ({ worker: 0, workers, conductor: true });

let caller = conductorCaller();
let session: ProgramSession | undefined;

export const connectorCaller = (): Caller => caller;

/** Returns the values of the Secrets in the connector's variables. */
export const connectorSecrets = (): string[] =>
  Object.entries(process.env).flatMap(([name, value = ""]) => (name.startsWith(secretVariablePrefix) ? value : []));

/**
 * Returns the session with the pod's connector program, which it starts if necessary.
 *
 * @throws Error if the pod has no such program
 */
export function connectorProgram(): ProgramSession {
  const folder = process.env[pipesVariable];
  if (folder === undefined) throw new Error("this pod has no connector program; run `orrery up` to deploy it");
  session ??= new ProgramSession((signal) => openPipes(folder, signal), caller, connectorSecrets());
  return session;
}

/** Ends the program. A later call, such as for a capture or for saving the network, starts it again. */
export function stopConnector(own = session): void {
  if (own !== session) return; // A later run has replaced that program.
  session?.close();
  session = undefined;
  caller = conductorCaller(caller.workers);
}

/** Sets the identity that connectors get from now on, and starts a new process of the program if the pod has one. */
export function startConnector(next: Caller): ProgramSession | undefined {
  stopConnector();
  caller = next;
  return process.env[pipesVariable] === undefined ? undefined : connectorProgram();
}
