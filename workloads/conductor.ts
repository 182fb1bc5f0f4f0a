import { readFile } from "node:fs/promises";
import { serve } from "@hono/node-server";
import { z } from "zod";
import { log } from "../nodes/shared/log.ts";
import { resizableSchema } from "../schema/actions/membership-api.ts";
import { messageOf } from "../schema/errors.ts";
import { exitCodes } from "../schema/exit-codes.ts";
import { conformancePath } from "../schema/run/conformance-api.ts";
import { savePath } from "../schema/saved/api.ts";
import { inClusterAccess, type KubernetesAccess } from "./conductor/api-server.ts";
import { createConformanceRoute } from "./conductor/conformance-route.ts";
import { Kubernetes } from "./conductor/kubernetes.ts";
import { MembershipController } from "./conductor/membership.ts";
import { clusterProbes } from "./conductor/outage-watch.ts";
import { Runs } from "./conductor/runs.ts";
import { createSaveRoutes } from "./conductor/save/routes.ts";
import { startStopLease } from "./conductor/save/stop-lease.ts";
import { createServer } from "./conductor/server.ts";
import { parseRunKey } from "./conductor/token.ts";
import { systemClock } from "./core/clock.ts";
import { loadConnector } from "./core/connector.ts";
import { surviveUserExceptions } from "./core/uncaught-exceptions.ts";

const environmentSchema = z.object({
  ORRERY_DATA_DIR: z.string().min(1),
  ORRERY_RUN_KEY_FILE: z.string().min(1),
  ORRERY_CREDENTIALS: z.string().min(1).optional(),
  ORRERY_NAMESPACE: z.string().min(1),
  /** A {@link resizableSchema} value as JSON. Unset if the network cannot be resized while it runs. */
  ORRERY_MEMBERS: z
    .string()
    .transform((text) => resizableSchema.parse(JSON.parse(text)))
    .optional(),
  /** The address to listen on. The default is all addresses. */
  ORRERY_HTTP_HOST: z.string().min(1).optional(),
  ORRERY_HTTP_PORT: z.coerce.number().int().min(0).max(65_535).default(8070),
  /** For use outside a cluster only: the URL of an API server without TLS, and a file that contains its token. */
  ORRERY_KUBERNETES_URL: z.url({ protocol: /^http$/ }).optional(),
  ORRERY_KUBERNETES_TOKEN_FILE: z.string().min(1).optional(),
});

type Environment = z.output<typeof environmentSchema>;

async function resolveKubernetesAccess(environment: Environment): Promise<KubernetesAccess> {
  const { ORRERY_KUBERNETES_URL: url, ORRERY_KUBERNETES_TOKEN_FILE: tokenFile } = environment;
  return url !== undefined && tokenFile !== undefined ? { url, tokenFile } : await inClusterAccess(process.env);
}

async function main(): Promise<void> {
  surviveUserExceptions();
  const environment = environmentSchema.parse(process.env);
  const runKey = parseRunKey(await readFile(environment.ORRERY_RUN_KEY_FILE, "utf8"));
  const now = (): number => systemClock.nowUs() / 1000;
  const kubernetes = new Kubernetes(await resolveKubernetesAccess(environment));
  const { ORRERY_MEMBERS: network, ORRERY_NAMESPACE: namespace } = environment;
  const members = network && new MembershipController(network, { namespace, kubernetes, connector: loadConnector });
  void members?.watch();
  const runs = new Runs(environment.ORRERY_DATA_DIR, namespace, {
    runKey,
    kubernetes,
    members,
    connector: loadConnector,
    credentials: environment.ORRERY_CREDENTIALS,
    probesOf: environment.ORRERY_KUBERNETES_URL === undefined ? (spec) => clusterProbes(kubernetes, spec) : undefined,
    now,
  });
  await runs.resume();
  const hostname = environment.ORRERY_HTTP_HOST;
  const app = createServer({ runs, members, runKey, kubernetes, now, joinPollMs: 20_000 });
  app.route(savePath, createSaveRoutes(runKey, startStopLease(kubernetes, namespace)));
  app.route(conformancePath, createConformanceRoute(runKey));
  const server = serve(
    { fetch: app.fetch, port: environment.ORRERY_HTTP_PORT, ...(hostname && { hostname }) },
    ({ port }) => log("info", "the conductor is listening", { port, namespace }),
  );
  // All state is already persisted on the volume, so the conductor can exit immediately.
  for (const signal of ["SIGTERM", "SIGINT"] as const) {
    process.once(signal, () => {
      log("info", "the conductor is stopping", { signal });
      server.close();
      process.exit(exitCodes.pass);
    });
  }
}

await main().catch((error: unknown) => {
  const problem = error instanceof z.ZodError ? z.prettifyError(error) : messageOf(error);
  log("error", "the conductor cannot start", { problem });
  process.exit(exitCodes.badInput);
});
