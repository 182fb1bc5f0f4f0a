/** The paths that every cluster target may import. */
const cluster = ["components/(cluster-target|kubernetes)", "images", "toolchain", "schema"];

/**
 * The layers from the lowest to the highest. Each folder may import itself and the listed paths, which must be in earlier layers.
 */
const layers = {
  schema: [],
  toolchain: ["schema"],
  images: ["toolchain", "schema"],
  nodes: ["schema"],
  analysis: ["schema"],
  "workloads/core": ["nodes/shared", "schema"],
  checkers: ["workloads/core", "analysis", "nodes/shared", "schema"],
  presets: ["workloads/core", "nodes/shared", "schema"],
  workloads: ["presets", "checkers", "nodes/shared", "schema"],
  "pulumi-internals": ["schema"],
  components: ["pulumi-internals", "schema"],
  targets: ["pulumi-internals", "workloads/core/pod-exec", ...cluster],
  local: ["targets", ...cluster],
  minikube: ["targets", ...cluster],
  kind: ["targets", ...cluster],
  eks: ["targets", "pulumi-internals", ...cluster],
  stacks: ["checkers/index", "presets/index", "targets", "pulumi-internals", "components", "schema"],
  engine: [
    "stacks",
    "targets",
    "pulumi-internals",
    "components",
    "workloads",
    "analysis",
    "images",
    "toolchain",
    "schema",
  ],
  library: [
    "engine",
    "stacks",
    "checkers",
    "presets/index",
    "targets",
    "pulumi-internals",
    "components",
    "analysis",
    "workloads/core",
    "toolchain",
    "schema",
  ],
  ci: ["stacks", "eks", "targets", "pulumi-internals", "components", "analysis", "images", "toolchain", "schema"],
  cli: [".*"],
};

const names = Object.keys(layers);
const ours = `^(${[...names, "scripts", "test"].join("|")})/`;

const directions = names.map((name, height) => {
  const above = layers[name].find((path) => names.findIndex((layer) => path.startsWith(layer)) >= height);
  if (above !== undefined) throw new Error(`${name} may import ${above}, which is not in an earlier layer`);
  return {
    name: `${name}-imports-what-is-below-it`,
    severity: "error",
    from: { path: `^${name}/`, pathNot: "^(targets/registry|stacks/main)" }, // These import every target, and the library.
    to: { path: ours, pathNot: `^(${[name, ...layers[name]].join("|")})` },
  };
});

/** Imports that load nothing when the importing module is loaded. */
const onDemand = ["type-only", "dynamic-import"];

module.exports = {
  forbidden: [
    ...directions,
    {
      name: "only-a-lease-changes-a-stack",
      severity: "error",
      from: { pathNot: "^engine/network/lease" },
      to: { path: "^engine/network/pulumi/writable-stack" },
    },
    {
      name: "only-the-list-runs-a-check",
      severity: "error",
      from: { pathNot: "^engine/run/check/checks\\.ts" },
      to: { path: "^engine/run/check/(\\w+-checks|initial-data)\\.ts", pathNot: "kernel-checks" },
    },
    {
      name: "nodes-do-not-know-each-other",
      severity: "error",
      from: { path: "^nodes/([^/]+)/" },
      to: { path: "^nodes/", pathNot: "^nodes/($1|shared)/" },
    },
    {
      name: "commands-stay-out-of-the-program",
      severity: "error",
      from: { path: "(^|/)target\\.ts$|^targets/providers" },
      to: { path: "(^|/)(connection|doctor)\\.ts$|^targets/kube-client" },
    },
    {
      name: "schema-imports-little",
      severity: "error",
      from: { path: "^schema/" },
      to: {
        dependencyTypes: ["npm", "npm-dev"],
        pathNot: "node_modules/(zod|yaml|re2js|@marcbachmann/cel-js|@prometheus-io/lezer-promql)/",
      },
    },
    {
      name: "run-time-programs-know-no-pulumi",
      severity: "error",
      from: { path: "^(workloads|nodes|analysis|checkers|presets|schema)/" },
      to: { path: "node_modules/@pulumi/" },
    },
    {
      // The entry point of the Automation API is public.
      name: "private-pulumi-modules-stay-in-one-folder",
      severity: "error",
      from: { pathNot: "^pulumi-internals/" },
      to: { path: "node_modules/@pulumi/pulumi/", pathNot: "@pulumi/pulumi/(automation/)?index\\.(js|d\\.ts)$" },
    },
    {
      name: "systems-do-not-know-each-other",
      severity: "error",
      from: { path: "^components/([^/]+)/" },
      to: { path: "^components/[^/]+/", pathNot: "^components/($1|kubernetes|observability|workload)/" },
    },
    {
      // Every program loads the list of checkers, so a checker.ts imports the driver and the analysis only on demand.
      name: "checker-definitions-load-little",
      severity: "error",
      from: { path: "^checkers/(index|[^/]+/checker)\\.ts$" },
      to: { path: "^(analysis|workloads)/|/(record|judge|read)\\.ts$", dependencyTypesNot: onDemand },
    },
    {
      name: "checkers-do-not-know-each-other",
      severity: "error",
      from: { path: "^checkers/([^/]+)/" },
      to: { path: "^checkers/[^/]+/", pathNot: "^checkers/($1|shared)/" },
    },
    {
      name: "no-cycles",
      severity: "error",
      from: {},
      to: { circular: true },
    },
    { name: "resolvable", severity: "error", from: {}, to: { couldNotResolve: true } },
  ],
  options: {
    doNotFollow: { path: "node_modules" },
    exclude: { path: "^(node_modules|dist|results|test|examples|scripts/release/gated-program)/" },
    tsPreCompilationDeps: true,
    tsConfig: { fileName: "tsconfig.json" },
    enhancedResolveOptions: { exportsFields: ["exports"], conditionNames: ["import", "node", "default", "types"] },
  },
};
