import { readFile } from "node:fs/promises";
import { dirname } from "node:path";
import { z } from "zod";
import { registerBuiltInCheckers } from "../checkers/index.ts";
import { log } from "../nodes/shared/log.ts";
import { messageOf } from "../schema/errors.ts";
import { exitCodes } from "../schema/exit-codes.ts";
import { runSpecSchema } from "../schema/run/spec.ts";
import { surviveUserExceptions } from "./core/uncaught-exceptions.ts";
import { runWorker, type WorkerTask } from "./core/worker.ts";

registerBuiltInCheckers();
surviveUserExceptions();

const environmentSchema = z.object({
  ORRERY_RUN_SPEC: z.string().min(1),
  ORRERY_RUN_TOKEN_FILE: z.string().min(1),
  JOB_COMPLETION_INDEX: z.coerce.number().int().min(0),
  POD_NAME: z.string().min(1),
  NODE_NAME: z.string().min(1),
  ORRERY_CREDENTIALS: z.string().min(1).optional(),
});

/** Reads this worker's task from its environment and two files. */
async function readTask(): Promise<WorkerTask> {
  const environment = environmentSchema.parse(process.env);
  const spec = runSpecSchema.parse(JSON.parse(await readFile(environment.ORRERY_RUN_SPEC, "utf8")));
  const token = (await readFile(environment.ORRERY_RUN_TOKEN_FILE, "utf8")).trim();
  const worker = environment.JOB_COMPLETION_INDEX;
  if (worker >= spec.workers) {
    throw new RangeError(`JOB_COMPLETION_INDEX is ${worker}, but the run has ${spec.workers} workers, numbered from 0`);
  }
  const { POD_NAME: pod, NODE_NAME: node, ORRERY_CREDENTIALS: credentials } = environment;
  return { spec, worker, token, pod, node, credentials, specFolder: dirname(environment.ORRERY_RUN_SPEC) };
}

async function main(): Promise<number> {
  let task: WorkerTask;
  try {
    task = await readTask();
  } catch (error) {
    const problem = error instanceof z.ZodError ? z.prettifyError(error) : messageOf(error);
    log("error", "the run spec or the environment cannot be used", { problem });
    return exitCodes.badInput;
  }
  const stop = new AbortController();
  process.once("SIGTERM", () => stop.abort());
  process.once("SIGINT", () => stop.abort());
  try {
    await runWorker(task, stop.signal);
    return exitCodes.pass;
  } catch (error) {
    log("error", "the worker failed", {
      worker: task.worker,
      error: messageOf(error),
      stack: error instanceof Error ? error.stack : undefined,
    });
    return exitCodes.infrastructure;
  }
}

process.exit(await main()); // Exit explicitly, because a user-defined connector may have left connections open.
