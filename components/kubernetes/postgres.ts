import type * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { containerOf, restrictedContainer, variables } from "./pod.ts";

export const postgresPort = 5432;
/** The user ID that the postgres image runs as. */
const postgresUserId = 70;

export interface PostgresContainerArgs {
  readonly image: pulumi.Input<string>;
  /** The name of both the database and its user. */
  readonly database: string;
  /** The POSTGRES_PASSWORD environment variable. */
  readonly password: k8s.types.input.core.v1.EnvVar;
  readonly resources: k8s.types.input.core.v1.ResourceRequirements;
  /** The name of the data volume. */
  readonly volume: string;
}

/** Returns a PostgreSQL container. Its pod must define the volumes `postgres-run` (for the socket) and `tmp`. */
export function postgresContainer({
  image,
  database,
  password,
  resources,
  volume,
}: PostgresContainerArgs): k8s.types.input.core.v1.Container {
  return containerOf({
    name: "postgres",
    image,
    env: [
      ...variables({
        PGDATA: `/var/lib/postgresql/data/${database}`,
        POSTGRES_DB: database,
        POSTGRES_USER: database,
      }),
      password,
    ],
    ports: [{ name: "postgres", containerPort: postgresPort }],
    resources,
    securityContext: { ...restrictedContainer, runAsUser: postgresUserId, runAsGroup: postgresUserId },
    startupProbe: {
      exec: { command: ["pg_isready", "--host=127.0.0.1"] },
      periodSeconds: 2,
      timeoutSeconds: 5,
      failureThreshold: 150,
    },
    readinessProbe: { tcpSocket: { port: "postgres" }, periodSeconds: 5 },
    volumeMounts: [
      { name: volume, mountPath: "/var/lib/postgresql/data" },
      { name: "postgres-run", mountPath: "/var/run/postgresql" },
      { name: "tmp", mountPath: "/tmp" },
    ],
  });
}
