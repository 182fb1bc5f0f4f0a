import type { Level } from "./support/level.ts";

/** A group of test files that runs in one vitest process: `npm run test:all -- ceramic`. */
export interface Suite {
  /** The lowest level that runs the suite. Each level includes the levels below it. */
  readonly level: Level;
  /**
   * The suite is optional: `.ci/run` runs it if its tests or the files that it covers have changed since the latest
   * release, and if time is left.
   */
  readonly onlyIfChanged?: true;
  /** Glob patterns of the test files. A file belongs to exactly one suite. */
  readonly include: readonly string[];
  /** The suite needs the shared cluster, a browser, Docker or the AWS emulator; see test/support/*-setup.ts. */
  readonly setup?: readonly ("cluster" | "browser" | "docker" | "aws")[];
  /** The suite's files run on all processors, and `npm run test:changed` selects them individually by their imports. */
  readonly isIndependent?: true;
  /** Number of files that run concurrently; default 1. Only for tests that judge no run. */
  readonly concurrency?: number;
  /** The suite runs a short slice with the seed of the test run, and its full length with `--full-length`. */
  readonly isEndurance?: true;
  /** Folders and files for whose changes `npm run test:changed` runs the suite. `node_modules/<name>` is a dependency. */
  readonly covers: readonly string[];
}

const e2e = (...names: string[]): string[] => names.map((name) => `test/e2e/${name}.test.ts`);
const integration = (...names: string[]): string[] => names.map((name) => `test/integration/${name}.test.ts`);
/** The folders of a system. */
const system = (name: string): string[] => [`components/${name}`, `workloads/${name}`, `schema/systems/${name}*`];

/** A suite that runs a cluster in Docker. The fixed set runs only the part of its setup that needs no Docker. */
const docker = (name: string, covers: readonly string[]): Suite => ({
  level: "ci",
  onlyIfChanged: true,
  include: [`test/docker/${name}.test.ts`],
  setup: ["docker"],
  covers: [...covers, "targets", "images", "test/docker/{images,as-user.sh,runc-capabilities.ts}"],
});

/** A suite that runs the test runner of another language. */
const native = (name: string, covers: readonly string[]): Suite => ({
  level: "ci",
  onlyIfChanged: true,
  include: integration(`native/${name}`),
  covers,
});

/** All suites, in the order in which they run. */
export const suites = {
  /** Tests that start no process and wait for no real timer. */
  unit: {
    level: "quick",
    isIndependent: true,
    include: ["test/unit/**/*.test.ts"],
    covers: ["schema", "analysis", "ci", "eks", "scripts", "examples", "docs", "**/*.md", "test/{unit,fixtures}"],
  },
  /** Like `unit`, but each file computes for several seconds, for example to run fault searches on simulated networks. */
  slow: {
    level: "ci",
    isIndependent: true,
    include: ["test/slow/**/*.test.ts", "test/golden/**/*.test.ts"],
    covers: ["test/slow", "test/golden", "test/corpus"],
  },
  /** Tests that start processes or wait for real timers, but need no cluster. */
  process: {
    level: "ci",
    isIndependent: true,
    include: ["test/process/**/*.test.ts"],
    covers: ["test/process"],
  },
  /** One complete run on the cluster. It compiles nothing that `npm start` has not built. */
  first: {
    level: "ci",
    include: e2e("kv"),
    setup: ["cluster"],
    covers: [
      ...system("kv"),
      ...["nodes/kv", "nodes/shared", "workloads/core", "workloads/conductor", "workloads/*.ts", "components/*.ts"],
      ...["components/kubernetes", "components/workload", "stacks", "engine", "cli", "local"],
      ...[
        "schema/*.ts",
        "schema/{checkers,files,logs,network,objectives,placement,results,run,workload}",
        "schema/systems/{index,system}.ts",
        "checkers",
        "analysis/*.ts",
        "analysis/{checks,metrics,results}",
      ],
    ],
  },
  /** Every kind of link fault in one run, and every kind of member fault in two others. */
  faults: {
    level: "ci",
    include: e2e("links", "member-faults", "downtime"),
    setup: ["cluster"],
    covers: [
      "workloads/conductor",
      "components/workload",
      "nodes/fault-agent",
      "analysis/checks",
      "schema/{actions,faults,links}",
    ],
  },
  /** Stops, evictions and rolling restarts, and crashes of members that have a hook. */
  "planned-restarts": {
    level: "ci",
    include: e2e("planned-restarts"),
    setup: ["cluster"],
    covers: ["workloads/conductor/faults", "workloads/conductor/pod-*.ts", "checkers/planned-restarts"],
  },
  /** Networks from Helm charts, Kustomize folders and manifests. */
  charts: {
    level: "ci",
    include: [...integration("helm", "published-charts"), ...e2e("charts")],
    setup: ["cluster"],
    covers: ["schema/charts", "components/custom/releases", "toolchain/charts", "examples/chart"],
  },
  upgrade: {
    level: "ci",
    onlyIfChanged: true,
    include: e2e("upgrade"),
    setup: ["cluster"],
    covers: ["workloads/conductor/upgrades", "schema/actions/upgrade*.ts", "components/kv", "components/systems.ts"],
  },
  custom: {
    level: "ci",
    onlyIfChanged: true,
    include: e2e("custom", "custom-setup"),
    setup: ["cluster"],
    covers: [
      ...system("custom"),
      "workloads/setup",
      "examples/custom*",
      "examples/connectors",
      "workloads/core",
      "checkers/linearizability",
    ],
  },
  /** Connector programs in three languages, and their failures. */
  connectors: {
    level: "ci",
    onlyIfChanged: true,
    include: e2e("connectors"),
    setup: ["cluster"],
    covers: [
      "examples/{connector-*,neo.yaml,connectors/*/,setup/etcd-tls.sh}",
      "workloads/{core/program,custom/{connector-client,serve-module,deployed-conformance}.ts}",
      "{components/custom/connector-pod,images/connector-module}.ts",
    ],
  },
  /** Blockchains that are described in the experiment file, and the chain checker. */
  chain: {
    level: "ci",
    include: e2e("chain"),
    setup: ["cluster"],
    covers: [
      ...system("custom"),
      ...[
        "checkers/chain",
        "presets/{cometbft,*.ts}",
        "images/{assembled*,go-install.sh}",
        "cli/{examples,commands/new}.ts",
      ],
      ...["examples/{cometbft,geth-clique}.yaml", "examples/setup", "checkers/state"],
    ],
  },
  mesh: {
    level: "ci",
    onlyIfChanged: true,
    include: e2e("mesh"),
    setup: ["cluster"],
    covers: [...system("mesh"), "nodes/mesh", "checkers/delivery"],
  },
  dht: {
    level: "ci",
    onlyIfChanged: true,
    include: e2e("dht"),
    setup: ["cluster"],
    covers: [...system("dht"), "nodes/dht", "nodes/dht-js", "images/dht-js", "images/postgres"],
  },
  quorum: {
    level: "ci",
    include: e2e("quorum"),
    setup: ["cluster"],
    covers: [...system("quorum"), "nodes/quorum", "presets/evm"],
  },
  ceramic: {
    level: "ci",
    include: e2e("ceramic"),
    setup: ["cluster"],
    covers: [...system("ceramic"), "nodes/ceramic", "images/ceramic", "toolchain/kubo"],
  },
  /** Stacks and volumes that released versions stored. */
  releases: {
    level: "ci",
    include: [...e2e("releases"), ...integration("released-chain", "released-documents")],
    setup: ["cluster"],
    covers: [
      ...[
        "test/releases",
        "components/kubernetes",
        "components/kv",
        "nodes/kv/src/store",
        "engine/network/pulumi",
        "engine/run",
        "stacks",
      ],
      ...["nodes/quorum/go.mod", "images/ceramic", "toolchain/kubo"],
    ],
  },
  /** A short report card in two slots, from the network that the latest release saved. */
  card: { level: "ci", include: e2e("card"), setup: ["cluster"], covers: ["engine/studies", "stacks/restore"] },
  /** The components in a user's own program, with plain `pulumi`. */
  pulumi: {
    level: "ci",
    include: e2e("pulumi", "pulumi-card", "pulumi-data"),
    setup: ["cluster"],
    covers: ["library/pulumi", "stacks", "examples/pulumi", "bin", "pulumi-internals"],
  },
  /** The package as users install it. */
  package: {
    level: "ci",
    onlyIfChanged: true,
    include: e2e("package"),
    setup: ["cluster"],
    covers: [
      "library",
      "examples/{own-program,own-system,pulumi}",
      "scripts/{prepare,vendor-sdks}.js",
      "package.json",
      "tsconfig.package.json",
    ],
  },
  /** The private details of Pulumi's engine and of its Kubernetes plugin that need no cluster. */
  "pulumi-internals": {
    level: "ci",
    onlyIfChanged: true,
    include: integration("pulumi-internals"),
    covers: ["pulumi-internals", "toolchain/versions.ts", "node_modules/@pulumi/pulumi"],
  },
  /** Random sequences of updates through Pulumi's engine, on a simulated cluster: a release needs a pass for its content. */
  "gate-model": {
    level: "ci",
    isEndurance: true,
    include: integration("gate-model"),
    covers: ["library/pulumi", "stacks/component", "engine/{run/tested,network/drift}", "test/support/gate"],
  },
  browser: {
    level: "ci",
    onlyIfChanged: true,
    include: ["test/browser/*.test.ts"],
    setup: ["browser"],
    concurrency: 2,
    covers: ["analysis/report", "cli/ui", "nodes/racecourse"],
  },
  "fault-agent": native("fault-agent", ["nodes/fault-agent"]),
  "mesh-peer": native("mesh-peer", ["nodes/mesh"]),
  "quorum-agent": native("quorum-agent", ["nodes/quorum"]),
  /** The linters of the Rust, Go and Python code. */
  "native-lint": {
    level: "ci",
    include: integration("native/lint"),
    covers: ["**/*.{rs,go,py}", "test/integration/native/lint-exempt.txt"],
  },
  workflows: {
    level: "ci",
    onlyIfChanged: true,
    include: integration("workflows"),
    covers: [".github", "action.yml", "ci/*.yml", "ci/workflow-files.ts"],
  },

  /** The tests of the Rust and Go programs that take longest to compile. */
  native: { level: "all", include: integration("native/large-programs"), covers: ["nodes/{kv,dht}", "toolchain/cmd"] },
  /** The detection and restoration of changes made by hand, on an API server without nodes. */
  drift: { level: "all", include: integration("drift"), covers: ["engine/network/drift"] },
  /** Node programs and checkers as local processes, against other implementations. */
  interop: {
    level: "all",
    include: integration("mesh", "dht-members", "network-faults", "porcupine"),
    covers: [
      "checkers/linearizability",
      "nodes/mesh",
      "nodes/dht",
      "nodes/dht-js",
      "workloads/conductor/network",
      "test/tools",
    ],
  },
  /** The commands that need no cluster, under the oldest supported Node.js. */
  "oldest-node": {
    level: "all",
    include: integration("oldest-node"),
    covers: ["cli/orrery.js", "cli/commands"],
  },
  /** Each way in which an untested build could get past a `Run`. */
  gate: {
    level: "all",
    include: e2e("pulumi-gate"),
    setup: ["cluster"],
    covers: ["library/pulumi", "stacks/component", "engine/run/tested"],
  },
  /** The package in projects that already have the newest or the oldest supported SDKs of Pulumi. */
  "pulumi-versions": {
    level: "all",
    include: e2e("pulumi-versions"),
    setup: ["cluster"],
    covers: ["pulumi-internals", "package.json", "scripts/vendor-sdks.js"],
  },
  /** Every image and each migration guide's Pulumi program, from the packed package. */
  "installed-systems": {
    level: "all",
    include: e2e("installed-systems"),
    setup: ["cluster"],
    covers: ["docs/guides/migrate.md", "package.json"],
  },
  /** Programs from Debian packages: the proof-of-work example and a JVM. */
  packages: {
    level: "all",
    include: e2e("litecoin", "jvm"),
    setup: ["cluster"],
    covers: [
      "examples/litecoin*",
      "examples/{setup,connectors}/litecoin*",
      "images/assembled*",
      "toolchain/{install/packages.ts,link-alternatives.sh}",
    ],
  },
  containers: {
    level: "all",
    include: e2e("containers", "roles"),
    setup: ["cluster"],
    covers: ["components/custom", "schema/systems/custom-{containers,pods}.ts", "schema/actions/upgrades.ts"],
  },
  /** Groups as fault targets, as destinations of the load, and in the chain comparison. */
  groups: {
    level: "all",
    include: e2e("groups"),
    setup: ["cluster"],
    covers: [
      "examples/{,setup/}cometbft-sentries.*",
      "schema/{network/groups,placement/endpoint-groups,systems/custom-groups}.ts",
      "components/custom/group-endpoints.ts",
    ],
  },
  /** Setup in steps, the start time, `afterStart` and stable addresses. */
  start: {
    level: "all",
    include: e2e("custom-start"),
    setup: ["cluster"],
    covers: [
      "components/custom/{setup*,after-start,stable-addresses}.ts",
      "engine/run/deploy/failed-setup.ts",
      "workloads/setup",
      "workloads/conductor/network/desired-links.ts",
    ],
  },
  sequences: {
    level: "all",
    include: e2e("sequences"),
    setup: ["cluster"],
    covers: ["schema/faults/sequence*.ts", "workloads/conductor/{fault-sequence,faults/early-end}.ts"],
  },
  "crash-points": {
    level: "all",
    include: e2e("crash-points"),
    setup: ["cluster"],
    covers: [
      "schema/faults/crash-points.ts",
      "workloads/conductor/faults/crash-*.ts",
      "nodes/fault-agent/src/members/disk",
    ],
  },
  corrupt: {
    level: "all",
    include: e2e("corrupt"),
    setup: ["cluster"],
    covers: ["workloads/conductor/faults/{corrupt,signal-scripts}.ts"],
  },
  /** The logs and captures of a Go program that deadlocks, and of one that crashes after 200 MB of log lines. */
  diagnostics: {
    level: "all",
    include: e2e("diagnostics"),
    setup: ["cluster"],
    covers: ["workloads/conductor/{logs,capture,diagnostics.ts}", "schema/capture", "engine/{run/collect,redaction}"],
  },
  "container-faults": {
    level: "all",
    include: e2e("container-faults"),
    setup: ["cluster"],
    covers: ["workloads/conductor/faults/{container-scripts,kill-container,pause}.ts", "nodes/fault-agent/src/members"],
  },
  kv: {
    level: "all",
    include: e2e("kv-members", "kv-demos", "ui"),
    setup: ["cluster", "browser"],
    covers: [...system("kv"), "nodes/kv", "cli/kv", "cli/ui", "docs/reference/kv.md"],
  },
  deployments: {
    level: "all",
    include: e2e("error-recovery", "context", "stored-data"),
    setup: ["cluster"],
    covers: ["components/kubernetes", "engine/{network,run,studies}", "stacks", "targets"],
  },
  /** Changes by hand, collection from another machine, a resumed sweep, and data outside the volume. */
  ownership: { level: "all", include: e2e("ownership"), setup: ["cluster"], covers: ["engine/{network,save}"] },
  /** Runs and searches in which the user's connector throws, or a driver is killed. */
  "driver-failures": {
    level: "all",
    include: e2e("driver-failures"),
    setup: ["cluster"],
    covers: ["workloads/core/uncaught-exceptions.ts", "engine/studies/fault-search.ts"],
  },
  /** Runs during which the cluster's DNS or its API server stops. */
  "cluster-outages": {
    level: "all",
    include: e2e("cluster-outages"),
    setup: ["cluster"],
    covers: ["workloads/conductor/outage-watch.ts", "analysis/checks/cluster-outage.ts"],
  },
  /** `orrery check` on a network with a known bug, and on its fixed side, and the commands for a working tree. */
  "report-card": {
    level: "all",
    include: e2e("report-card", "working-tree"),
    setup: ["cluster"],
    covers: [
      "schema/study/*scenario*",
      "analysis/study/{report-card,scenario}*",
      "engine/studies",
      "cli/commands/{bisect,check,exec,open,pods}.ts",
    ],
  },
  /** Several networks at once: a card that is killed and resumed, `gc`, and a CI job. */
  parallel: { level: "all", include: e2e("parallel"), setup: ["cluster"], covers: ["engine/studies"] },
  /** Saving a network and starting from the file, also with interruptions. */
  saved: {
    level: "all",
    include: e2e("saved-networks", "saved-interruptions"),
    setup: ["cluster"],
    covers: ["schema/saved", "stacks/restore", "engine/save", "checkers/saved-data", "workloads/conductor/save"],
  },
  /** The `evm` preset on geth: nonces under faults, and a member that serves wrong state. */
  evm: {
    level: "all",
    include: e2e("evm"),
    setup: ["cluster"],
    covers: ["presets/evm", "checkers/state", "components/custom/preset-accounts.ts", "examples/{,setup/}geth-*"],
  },
  /** The Pulumi tutorial: a chain with a bootnode, a web app behind an Ingress, and its dashboard. */
  stack: {
    level: "all",
    include: e2e("evm-stack"),
    setup: ["cluster", "browser"],
    covers: [
      "docs/getting-started/first-stack.md",
      "examples/{,setup/}evm-stack*",
      "components/{kubernetes/ingress,custom/exposed-ports,observability/dashboards}.ts",
      "{stacks/component/ingress-urls,targets/ingress-url,workloads/conductor/metrics}.ts",
    ],
  },
  /** The commands of the README, from the clone to the report card. */
  readme: {
    level: "all",
    include: e2e("readme"),
    setup: ["cluster"],
    covers: ["README.md", "examples/pulumi"],
  },
  /** The `cosmos` preset on four releases of wasmd, which take half an hour to build. */
  cosmos: {
    level: "all",
    include: e2e("cosmos", "cosmos-settings"),
    setup: ["cluster"],
    covers: ["presets/cosmos", "examples/{,setup/}cosmos*"],
  },
  /** Coordinated upgrades, hard forks and the replay of the history. */
  "chain-upgrades": {
    level: "all",
    include: e2e("chain-upgrades"),
    setup: ["cluster"],
    covers: ["workloads/conductor/{upgrades,replay}", "checkers/history-replay", "examples/geth-hard-fork.yaml"],
  },
  /** The proof-of-stake example: two containers in each member, one of them built from npm. */
  ethereum: {
    level: "all",
    include: e2e("ethereum"),
    setup: ["cluster"],
    covers: ["examples/ethereum.yaml", "examples/setup/ethereum*", "images/npm-{build.sh,programs.ts}"],
  },
  action: {
    level: "all",
    include: e2e("action"),
    setup: ["cluster"],
    covers: ["action.yml", "ci/job-*.ts", "cli/ci-job.ts"],
  },
  "quorum-variants": {
    level: "all",
    include: e2e("quorum-growth", "quorum-kinds", "quorum-twins", "racecourse"),
    setup: ["cluster", "browser"],
    covers: [...system("quorum"), "nodes/quorum", "nodes/ptm", "nodes/racecourse", "examples/quorum{,-twins}.yaml"],
  },
  /** Nodes that join, leave and restart. These tests wait for blocks and judge no run. */
  "quorum-nodes": {
    level: "all",
    include: [...e2e("quorum-changes"), ...integration("quorum{,-agent,-members}")],
    setup: ["cluster"],
    concurrency: 3,
    covers: [...system("quorum"), "nodes/quorum", "nodes/ptm"],
  },
  anchors: {
    level: "all",
    include: e2e("ceramic-anchors"),
    setup: ["cluster"],
    covers: ["components/ceramic", "nodes/cas", "images/ganache"],
  },
  observability: {
    level: "all",
    include: e2e("observability"),
    setup: ["cluster"],
    covers: ["components/observability", "workloads/core/telemetry", "toolchain/{jaeger,otel-collector}"],
  },
  /** The cluster stack and the target, against an AWS emulator. */
  eks: {
    level: "all",
    include: integration("eks/*"),
    setup: ["cluster", "aws"],
    covers: ["eks", "cli/eks", "cli/commands/eks.ts", "test/support/eks", "node_modules/@pulumi/aws"],
  },
  images: {
    level: "all",
    include: integration("images", "go-install", "kube-score"),
    setup: ["cluster"],
    covers: ["images", "test/tools"],
  },
  plugin: {
    level: "all",
    include: integration("plugin/*", "crd"),
    setup: ["cluster"],
    concurrency: 3,
    covers: ["toolchain", "schema/keramik", "pulumi-internals"],
  },
  cluster: {
    level: "all",
    include: integration("local/*"),
    setup: ["cluster"],
    concurrency: 2,
    covers: ["local", "toolchain"],
  },

  /** Fuzzing: no reader may crash, hang or exhaust memory on malformed input. */
  fuzz: {
    level: "all",
    isEndurance: true,
    include: ["test/fuzz/*.test.ts"],
    covers: ["schema/load.ts", "schema/keramik", "analysis/results", "nodes/{kv,mesh,ptm,cas,shared}"],
  },
  /** Fault searches in networks with known defects. */
  search: {
    level: "all",
    isEndurance: true,
    include: e2e("fault-search"),
    setup: ["cluster"],
    covers: ["analysis/fault-search", "analysis/study", "schema/study"],
  },
  /** Continuous load and faults, to find resource leaks. */
  long: {
    level: "all",
    isEndurance: true,
    include: e2e("long"),
    setup: ["cluster"],
    covers: ["local/cluster", "nodes/fault-agent"],
  },
  /** SIGKILL to each component in turn. It is the last suite on the shared cluster, because it kills the control plane. */
  crashes: {
    level: "all",
    isEndurance: true,
    include: e2e("crashes"),
    setup: ["cluster"],
    covers: ["local/cluster", "engine/{network,run,studies}"],
  },

  kind: docker("kind", ["kind"]),
  minikube: docker("minikube", ["minikube"]),
  /** The tutorial, `npm start` and every Docker build, as a user without root or compilers. */
  user: docker("ordinary-user", [
    "kind",
    "toolchain/compilers.ts",
    "nodes/*/Cargo.{toml,lock}",
    "docs/getting-started/first-experiment.md",
    "test/docker/internet",
  ]),
  /** The embedded cluster in a virtual machine with systemd, cgroup v2 and AppArmor. */
  vm: { level: "all", include: ["test/vm/*.test.ts"], covers: ["local/cluster", "nodes/fault-agent", "test/vm"] },
} as const satisfies Readonly<Record<string, Suite>>;

/** Name of a suite and of its vitest project. */
export type SuiteName = keyof typeof suites;

/** Names of all suites, in the order in which they run. */
export const suiteNames = Object.keys(suites) as SuiteName[];

/** Returns a suite with its optional fields in the type. */
export const suiteOf = (name: SuiteName): Suite => suites[name];

/** Returns the files that vitest runs once before a suite (`globalSetup`) and before each of its files (`setupFiles`). */
export const setupFilesOf = (name: SuiteName) => ({
  globalSetup: (suiteOf(name).setup ?? []).map((what) => `test/support/${what}-setup.ts`),
  setupFiles: [
    "register-checkers",
    "restore-environment",
    "short-stacks",
    ...(name === "unit" ? ["forbid-processes"] : []),
  ].map((file) => `test/support/${file}.ts`),
});
