import type * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { containerOf, secretVariable, variables } from "../kubernetes/pod.ts";
import { ownDatabase, resourcesOrDefaults } from "./pod.ts";
import type { Scope } from "./scope.ts";
import { ports } from "./settings.ts";

/** A program in the pod of the anchor service or of the chain. */
export interface AnchorProgram {
  readonly image: string;
  readonly probe: k8s.types.input.core.v1.Probe;
  readonly args: readonly string[];
  readonly env: k8s.types.input.core.v1.EnvVar[];
  /** Mount path of the volume `data`, for programs that keep anything. */
  readonly dataPath?: string;
  readonly memory: number;
  /** Seconds it may take to end; 5 when absent. */
  readonly graceSeconds?: number;
  /** Programs it needs beside it, started before it. */
  readonly sidecars?: k8s.types.input.core.v1.Container[];
  /** Volumes besides `data` and `tmp`, theirs among them. */
  readonly volumes?: k8s.types.input.core.v1.Volume[];
  /** Mount paths of those that the program itself reads, by name. */
  readonly reads?: Readonly<Record<string, string>>;
}

const mebi = 2 ** 20;
/** Loopback ports on which the programs of the pod reach each other. */
const local = { ipfs: 5101, objects: 9000 } as const;
/** The contract that Ceramic nodes accept anchors from; on a chain of one's own nothing needs to be there. */
const contract = "0x231055A0852D67C7107Ad0d0DFeab60278fE6AdC";
/** The image's own command without npm, which would not pass signals on. */
const command = ["node", "--loader", "tsm", "./build/main.js"];

/**
 * ceramic-anchor-service (0.0.143) as its own operators run it, without their queues: an API that takes requests, a
 * worker that anchors what waits, PostgreSQL for requests, and S3 for the proofs that both share. The worker does not
 * start without an IPFS node, and stores nothing there.
 *
 * @param secret Name of the Secret with `key`, of the account that pays, and `password`, which upstream writes into its log
 */
export function anchorServiceProgram({ args }: Scope, chainUrl: string, secret: pulumi.Input<string>): AnchorProgram {
  const { network } = args.experiment;
  const { images } = args.target;
  const room = (cpu: number, memory: number) =>
    resourcesOrDefaults({}, { cpu, memory: memory * mebi }, network.devMode);
  const from = (name: string, key: string) => secretVariable(name, secret, key);
  const sidecar = (spec: k8s.types.input.core.v1.Container) => containerOf({ restartPolicy: "Always", ...spec });
  const tmp = { name: "tmp", mountPath: "/tmp" };
  const common = [
    ...variables({
      AWS_ACCESS_KEY_ID: "ceramic",
      AWS_REGION: "us-east-1",
      DB_HOST: "127.0.0.1",
      DB_NAME: "ceramic",
      DB_USERNAME: "ceramic",
      ETH_CONTRACT_ADDRESS: contract,
      ETH_RPC_URL: chainUrl,
      ETH_TXN_TIMEOUT: "60",
      MERKLE_CAR_STORAGE_MODE: "s3",
      NODE_ENV: "prod",
      S3_BUCKET_NAME: "anchors",
      S3_ENDPOINT: `http://127.0.0.1:${local.objects}`,
      USE_SMART_CONTRACT_ANCHORS: "true",
    }),
    from("AWS_SECRET_ACCESS_KEY", "password"),
    from("DB_PASSWORD", "password"),
    from("ETH_WALLET_PK", "key"),
  ];
  return {
    image: "ceramic-anchor-service",
    args: ["timeout", "--kill-after=1", "0", ...command], // it does not end when it is told to
    env: [...variables({ APP_MODE: "server", APP_PORT: "8081", MULTIPROCESS_SIZE: "1" }), ...common],
    // Its own health check fails on a busy machine.
    probe: { httpGet: { path: "/api/v0/service-info/supported_chains", port: "http" } },
    memory: 512 * mebi,
    graceSeconds: 45, // a batch that is cut off is taken up again after three hours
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
          `--api=/ip4/127.0.0.1/tcp/${local.ipfs}`,
          "--enable-pubsub-experiment",
        ],
        env: variables({ HOME: "/tmp", IPFS_PATH: "/tmp/ipfs", IPFS_TELEMETRY: "off" }),
        resources: room(0.02, 128),
        volumeMounts: [tmp],
      }),
      sidecar({
        name: "objects",
        image: images("rclone"),
        args: ["serve", "s3", `--addr=127.0.0.1:${local.objects}`, "/data/objects"],
        env: [from("PASSWORD", "password"), ...variables({ HOME: "/tmp", RCLONE_AUTH_KEY: '"ceramic,$(PASSWORD)"' })],
        resources: room(0.02, 128),
        volumeMounts: [{ name: "data", mountPath: "/data" }, tmp],
      }),
      ownDatabase({
        image: images("postgres"),
        password: from("POSTGRES_PASSWORD", "password"),
        resources: room(0.05, 256),
        volume: "data",
      }),
      sidecar({
        name: "worker",
        image: images("ceramic-anchor-service"),
        args: command,
        env: [
          ...variables({
            APP_MODE: "continual-anchoring",
            IPFS_API_URL: `http://127.0.0.1:${local.ipfs}`,
            IPFS_PUBSUB_TOPIC: "anchors",
            METRICS_PORT: String(ports.metrics),
            MIN_STREAM_COUNT: "1",
            SCHEDULER_INTERVAL_MS: String(network.cas.batchLinger * 1_000), // it adds 5 s
          }),
          ...common,
        ],
        ports: [{ name: "metrics", containerPort: ports.metrics }],
        // It has made the tables by then, which two programs cannot do at once.
        startupProbe: { tcpSocket: { port: "metrics" }, periodSeconds: 2, timeoutSeconds: 5, failureThreshold: 150 },
        resources: room(0.1, 384),
        volumeMounts: [tmp],
      }),
    ],
  };
}
