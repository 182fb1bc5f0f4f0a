import { createReadStream } from "node:fs";
import { Readable } from "node:stream";
import type { ReadableStream } from "node:stream/web";
import { setTimeout as sleep } from "node:timers/promises";
import { type Context, Hono } from "hono";
import { z } from "zod";
import { log } from "../../nodes/shared/log.ts";
import { membersRequestSchema } from "../../schema/actions/membership-api.ts";
import { messageOf } from "../../schema/errors.ts";
import { withLinkList } from "../../schema/links/link-set.ts";
import {
  diagnosticsRequestSchema,
  endRequestSchema,
  joinRequestSchema,
  progressSchema,
  runTokenHeader,
} from "../../schema/run/conductor-api.ts";
import type { Kubernetes } from "./kubernetes.ts";
import type { MembershipController } from "./membership.ts";
import { metricsText } from "./metrics.ts";
import { RequestError } from "./request-error.ts";
import { isDiskFullError } from "./result-store.ts";
import type { Run } from "./run.ts";
import type { Runs } from "./runs.ts";
import { isRunToken } from "./token.ts";

export interface ServerOptions {
  readonly runs: Runs;
  /** Undefined if the network cannot be resized while it runs. */
  readonly members: MembershipController | undefined;
  readonly runKey: string;
  readonly kubernetes: Pick<Kubernetes, "kubelets">;
  readonly now: () => number;
  /** The long-poll timeout of a join request. After it, the worker must send the request again. */
  readonly joinPollMs: number;
}

type Variables = { run: Run };
type RunContext = Context<{ Variables: Variables }>;

const runPath = "/v1/runs/:run{[a-z0-9][a-z0-9-]{0,47}}";
const diagnosticsPollMs = 5_000;
const digestPattern = /^[0-9a-f]{64}$/;

/** Creates the conductor's HTTP API, which schema/run/spec.ts and schema/actions/membership-api.ts specify. */
export function createServer({
  runs,
  members,
  runKey,
  kubernetes,
  now,
  joinPollMs,
}: ServerOptions): Hono<{ Variables: Variables }> {
  const app = new Hono<{ Variables: Variables }>();
  app.get("/healthz", (context) => context.text("ok\n"));
  app.get("/readyz", (context) => context.text("ready\n"));
  app.get("/metrics", async (context) => context.text(metricsText(await runs.all())));
  app.get("/v1/time", (context) => {
    const receivedAtMs = now();
    return context.json({ receivedAtMs, sentAtMs: now() });
  });

  app.get("/v1/nodes", async (context) => {
    const kubelets = await kubernetes.kubelets();
    return context.json(kubelets.map(({ node, address }) => ({ targets: [address], labels: { node } })));
  });

  const requireMembership = (): MembershipController => {
    if (members !== undefined) return members;
    throw new RequestError(
      400,
      "this network does not support membership changes while it is serving; redeploy it with the desired members",
    );
  };
  app.get("/members", async (context) => context.json(await requireMembership().state()));
  app.post("/members", async (context) => {
    await requireMembership().resize(membersRequestSchema.parse(await context.req.json()).replicas);
    return context.json(await requireMembership().state(), 202);
  });

  app.use(`${runPath}/*`, async (context, next) => {
    const name = context.req.param("run");
    if (!isRunToken(runKey, name, context.req.header(runTokenHeader))) {
      return context.json({ error: `run ${name}: the header ${runTokenHeader} does not contain its token` }, 401);
    }
    const run = await runs.find(name);
    if (run === undefined) {
      return context.json({ error: `there is no run ${name}: no ConfigMap run-${name} in this namespace` }, 404);
    }
    context.set("run", run);
    return await next();
  });

  app.post(`${runPath}/workers/:worker{[0-9]{1,4}}/join`, async (context) => {
    const who = joinRequestSchema.parse(await context.req.json());
    if (!context.var.run.complete) await runs.stopOthers(context.var.run);
    const startAtMs = await context.var.run.join(workerOf(context), who, joinPollMs);
    return startAtMs === undefined ? context.body(null, 202) : context.json({ startAtMs });
  });
  app.post(`${runPath}/workers/:worker{[0-9]{1,4}}/progress`, async (context) => {
    context.var.run.progress(workerOf(context), progressSchema.parse(await context.req.json()));
    return context.body(null, 204);
  });
  app.post(`${runPath}/workers/:worker{[0-9]{1,4}}/second-start`, (context) =>
    context.body(null, context.var.run.reachSecondStart(workerOf(context)) ? 204 : 202),
  );
  app.put(`${runPath}/workers/:worker{[0-9]{1,4}}/files/:name`, handleUpload);
  app.post(`${runPath}/workers/:worker{[0-9]{1,4}}/done`, async (context) => {
    await context.var.run.done(workerOf(context));
    return context.body(null, 204);
  });
  app.post(`${runPath}/stop`, async (context) => {
    await context.var.run.stop();
    return context.body(null, 204);
  });
  app.post(`${runPath}/end`, async (context) => {
    context.var.run.endInWarmUp(endRequestSchema.parse(await context.req.json()).reason);
    return context.body(null, 204);
  });
  app.post(`${runPath}/diagnostics`, (context) => handleDiagnostics(context, runs));
  app.get(`${runPath}/status`, (context) => {
    const { run } = context.var;
    const status = {
      ...run.status(),
      ...(context.req.query("pods") !== undefined && { unreadyPods: run.unreadyPods() }),
    };
    const isBrief = context.req.query("brief") !== undefined;
    return context.json(isBrief ? status : { ...status, faults: status.faults.map(withLinkList) });
  });
  app.get(`${runPath}/files`, async (context) => context.json({ files: await context.var.run.store.list() }));
  app.get(`${runPath}/files/:path{.+}`, handleDownload);
  app.notFound((context) => context.json({ error: `there is no ${context.req.method} ${context.req.path}` }, 404));
  app.onError((error, context) => {
    if (error instanceof RequestError) {
      return context.json({ error: error.message }, error.status);
    }
    if (error instanceof z.ZodError || error instanceof SyntaxError) {
      const problem = error instanceof z.ZodError ? z.prettifyError(error) : error.message;
      return context.json({ error: `the body of ${context.req.path} is invalid: ${problem}` }, 400);
    }
    if (isDiskFullError(error)) {
      const problem = `the conductor's volume is full: ${messageOf(error)}. Free some space or enlarge the volume, then run again`;
      log("error", problem, { path: context.req.path });
      (context.var.run as Run | undefined)?.fail(problem);
      return context.json({ error: problem }, 507);
    }
    log("error", "a request failed", { path: context.req.path, error: messageOf(error) });
    return context.json({ error: messageOf(error) }, 500);
  });
  return app;
}

const workerOf = (context: RunContext): number => Number(context.req.param("worker"));

async function handleDiagnostics(context: RunContext, runs: Runs): Promise<Response> {
  const { run } = context.var;
  const request = diagnosticsRequestSchema.parse(await context.req.json());
  if (!(await runs.isLatest(run))) {
    throw new RequestError(409, `run ${run.spec.run} is not complete, or another run has used the network since`);
  }
  const saved = run.diagnostics.afterVerdict(request).then(() => true);
  return context.body(null, (await Promise.race([saved, sleep(diagnosticsPollMs, false)])) ? 204 : 202);
}

async function handleUpload(context: RunContext): Promise<Response> {
  const { run } = context.var;
  const worker = workerOf(context);
  if (worker >= run.spec.workers) {
    throw new RequestError(404, `run ${run.spec.run} has no worker ${worker}`);
  }
  const path = `workers/${worker}/${context.req.param("name") ?? ""}`;
  const sha256 = context.req.header("x-orrery-sha256") ?? "";
  if (!digestPattern.test(sha256)) {
    throw new RequestError(400, `${path}: the header x-orrery-sha256 must contain the body's SHA-256, 64 hex digits`);
  }
  run.assertOpenFor(path, (await run.store.locate(path)) !== undefined);
  const body = context.req.raw.body as ReadableStream | null;
  await run.store.saveFile(path, body ?? (Readable.toWeb(Readable.from([])) as ReadableStream), sha256);
  return context.body(null, 201);
}

async function handleDownload(context: RunContext): Promise<Response> {
  const path = context.req.param("path") ?? "";
  const found = await context.var.run.store.locate(path);
  if (found === undefined) {
    return context.json({ error: `run ${context.var.run.spec.run} has no file ${path}` }, 404);
  }
  const body = Readable.toWeb(createReadStream(found.file)) as unknown as globalThis.ReadableStream;
  return context.body(body, 200, {
    "content-type": "application/octet-stream",
    "content-length": String(found.bytes),
  });
}
