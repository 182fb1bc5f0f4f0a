/**
 * Starts a report card in a process of its own. The engine runs Pulumi and inline programs itself, and these must not meet
 * the user's program, stack or backend.
 */

import { fork } from "node:child_process";
import { once } from "node:events";
import { extname, join } from "node:path";
import type { ProgressEvent } from "../../../engine/events.ts";
import type { Session } from "../../../engine/session.ts";
import { RunFailure } from "../../../schema/errors.ts";
import type { Judgement } from "../stored-verdict.ts";
import type { CardRequest } from "./study.ts";

export interface ChildRequest extends CardRequest {
  readonly network: string;
  /** The path or the text of the provider's kubeconfig, if the card has a provider. */
  readonly kubeconfig: string | undefined;
}

export interface ChildMessage {
  readonly event?: ProgressEvent;
  readonly judgement?: Judgement;
  readonly error?: string;
}

const main = join(import.meta.dirname, `child-main${extname(import.meta.filename)}`);
const keptOutputLength = 4_000;

/** @throws RunFailure if the card ends without a verdict */
export async function runCardInChild(request: ChildRequest, { reporter }: Session): Promise<Judgement> {
  const inherited = Object.entries(process.env).filter(([name]) => !/^(PULUMI_|ORRERY_BACKEND_URL$)/.test(name));
  const child = fork(main, {
    env: Object.fromEntries(inherited),
    execArgv: [],
    stdio: ["ignore", "ignore", "pipe", "ipc"],
    // Pulumi can kill the program's whole process group. The child stops in order once it has lost its parent.
    detached: true,
  });
  let output = "";
  let result: ChildMessage = {};
  child.stderr?.on("data", (text) => {
    output = `${output}${text}`.slice(-keptOutputLength);
  });
  child.on("message", (message: ChildMessage) => {
    if (message.event === undefined) result = message;
    else reporter.emit(message.event);
  });
  child.send(request);
  const [code, signal] = await once(child, "close");
  if (result.judgement !== undefined) return result.judgement;
  const ending = `the process of the report card ended with ${signal ?? `code ${code}`}. The next update resumes the card.`;
  throw new RunFailure(result.error ?? `${ending}\n${output}`.trim());
}
