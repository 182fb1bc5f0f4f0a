import type * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { containerOf, secretVariable, variables } from "../kubernetes/pod.ts";
import { postgresSidecar, resourcesOrDefaults } from "./pod.ts";
import type { CeramicScope } from "./scope.ts";
import { ports } from "./settings.ts";

/** The container settings for the anchor service or the blockchain. */
export interface AnchorProgram {
  readonly image: string;
  readonly probe: k8s.types.input.core.v1.Probe;
  readonly args: readonly string[];
  readonly env: k8s.types.input.core.v1.EnvVar[];
  /** The mount path of the `data` volume. Omitted if the program stores no data. */
  readonly dataPath?: string;
  readonly memory: number;
  /** The termination grace period, in seconds. Defaults to 5. */
  readonly graceSeconds?: number;
  /** Sidecar containers, which start before the main container. */
  readonly sidecars?: k8s.types.input.core.v1.Container[];
  /** Pod volumes in addition to `data` and `tmp`, including the volumes of the sidecars. */
  readonly volumes?: k8s.types.input.core.v1.Volume[];
  /** The read-only mounts of the main container, as mount paths by volume name. */
  readonly reads?: Readonly<Record<string, string>>;
}

const mebi = 2 ** 20;
/** The loopback ports on which the containers of the pod reach each other. */
const loopbackPorts = { ipfs: 5101, objects: 9000 } as const;
/**
 * The address of the contract from which Ceramic nodes accept anchors. On a local chain, the contract need not be
 * deployed.
 */
const anchorContractAddress = "0x231055A0852D67C7107Ad0d0DFeab60278fE6AdC";
/** The image's default command without npm, which does not forward signals. */
const command = ["node", "--loader", "tsm", "./build/main.js"];

/**
 * Returns the container settings of ceramic-anchor-service (0.0.143), set up as in production but without message
 * queues: an API that accepts requests, a worker that anchors pending requests, PostgreSQL for the requests, and S3 for
 * the proofs that the API and the worker share. The worker needs an IPFS node to start, but stores nothing in it.
 *
 * @param secret The name of the Secret with `key` (the key of the paying account) and `password` (which the service
 * logs)
 */
export function anchorServiceProgram(
  { args }: CeramicScope,
  chainUrl: string,
  secret: pulumi.Input<string>,
): AnchorProgram {
  const { network } = args.experiment;
  const { images } = args.target;
  const resourcesFor = (cpu: number, memory: number) =>
    resourcesOrDefaults({}, { cpu, memory: memory * mebi }, network.devMode);
  const fromSecret = (name: string, key: string) => secretVariable(name, secret, key);
  const sidecar = (spec: k8s.types.input.core.v1.Container) => containerOf({ restartPolicy: "Always", ...spec });
  const tmp = { name: "tmp", mountPath: "/tmp" };
  const common = [
    ...variables({
      AWS_ACCESS_KEY_ID: "ceramic",
      AWS_REGION: "us-east-1",
      DB_HOST: "127.0.0.1",
      DB_NAME: "ceramic",
      DB_USERNAME: "ceramic",
      ETH_CONTRACT_ADDRESS: anchorContractAddress,
      ETH_RPC_URL: chainUrl,
      ETH_TXN_TIMEOUT: "60",
      MERKLE_CAR_STORAGE_MODE: "s3",
      NODE_ENV: "prod",
      S3_BUCKET_NAME: "anchors",
      S3_ENDPOINT: `http://127.0.0.1:${loopbackPorts.objects}`,
      USE_SMART_CONTRACT_ANCHORS: "true",
    }),
    fromSecret("AWS_SECRET_ACCESS_KEY", "password"),
    fromSecret("DB_PASSWORD", "password"),
    fromSecret("ETH_WALLET_PK", "key"),
  ];
  return {
    image: "ceramic-anchor-service",
    args: ["timeout", "--kill-after=1", "0", ...command], // The service ignores SIGTERM, so `timeout` kills it.
    env: [...variables({ APP_MODE: "server", APP_PORT: "8081", MULTIPROCESS_SIZE: "1" }), ...common],
    // The service's health check endpoint fails on a busy machine.
    probe: { httpGet: { path: "/api/v0/service-info/supported_chains", port: "http" } },
    memory: 512 * mebi,
    graceSeconds: 45, // An interrupted batch is not retried for three hours.
    volumes: [{ name: "postgres-run", emptyDir: { sizeLimit: "1Mi" } }],
    sidecars: [
      sidecar({
        name: "ipfs",
        image: images("kubo"),
        command: [
          "ipfs",
          "daemon",
          "--init",
          "--init-profile=test",
          `--api=/ip4/127.0.0.1/tcp/${loopbackPorts.ipfs}`,
          "--enable-pubsub-experiment",
        ],
        env: variables({ HOME: "/tmp", IPFS_PATH: "/tmp/ipfs", IPFS_TELEMETRY: "off" }),
        resources: resourcesFor(0.02, 128),
        volumeMounts: [tmp],
      }),
      sidecar({
        name: "objects",
        image: images("rclone"),
        args: ["serve", "s3", `--addr=127.0.0.1:${loopbackPorts.objects}`, "/data/objects"],
        env: [
          fromSecret("PASSWORD", "password"),
          ...variables({ HOME: "/tmp", RCLONE_AUTH_KEY: '"ceramic,$(PASSWORD)"' }),
        ],
        resources: resourcesFor(0.02, 128),
        volumeMounts: [{ name: "data", mountPath: "/data" }, tmp],
      }),
      postgresSidecar({
        image: images("postgres"),
        password: fromSecret("POSTGRES_PASSWORD", "password"),
        resources: resourcesFor(0.05, 256),
        volume: "data",
      }),
      sidecar({
        name: "worker",
        image: images("ceramic-anchor-service"),
        args: command,
        env: [
          ...variables({
            APP_MODE: "continual-anchoring",
            IPFS_API_URL: `http://127.0.0.1:${loopbackPorts.ipfs}`,
            IPFS_PUBSUB_TOPIC: "anchors",
            METRICS_PORT: String(ports.metrics),
            MIN_STREAM_COUNT: "1",
            SCHEDULER_INTERVAL_MS: String(network.cas.batchLinger * 1_000), // The service adds 5 s to this interval.
          }),
          ...common,
        ],
        ports: [{ name: "metrics", containerPort: ports.metrics }],
        // When this port opens, the worker has created the database tables. The API must not create them concurrently.
        startupProbe: { tcpSocket: { port: "metrics" }, periodSeconds: 2, timeoutSeconds: 5, failureThreshold: 150 },
        resources: resourcesFor(0.1, 384),
        volumeMounts: [tmp],
      }),
    ],
  };
}
