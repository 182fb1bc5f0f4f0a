/** Imported by everything that leads to a cluster. */
const cluster = ["components/(cluster-target|kubernetes)", "images", "toolchain", "schema"];

/**
 * The folders from the ground up, each with those it may import besides itself. All of them stand above it in this
 * list, so no import runs back.
 */
const floors = {
  schema: [],
  toolchain: ["schema"],
  images: ["toolchain", "schema"],
  nodes: ["schema"],
  workloads: ["nodes/shared", "schema"],
  analysis: ["schema"],
  components: ["schema"],
  targets: cluster,
  local: ["targets", ...cluster],
  minikube: ["targets", ...cluster],
  kind: ["targets", ...cluster],
  eks: ["targets", ...cluster],
  stacks: ["targets", "components", "schema"],
  library: ["targets", "components", "analysis", "workloads/core", "schema"],
  ci: ["stacks", "eks", "targets", "components", "analysis", "images", "toolchain", "schema"],
  cli: [".*"],
};

const names = Object.keys(floors);
const ours = `^(${[...names, "scripts", "test"].join("|")})/`;

const directions = names.map((name, height) => {
  const above = floors[name].find((path) => names.indexOf(path.split("/")[0]) >= height);
  if (above !== undefined) throw new Error(`${name} may import ${above}, which does not stand before it in the list`);
  return {
    name: `${name}-imports-what-is-below-it`,
    severity: "error",
    from: { path: `^${name}/`, pathNot: "^targets/registry" }, // which names every target
    to: { path: ours, pathNot: `^(${[name, ...floors[name]].join("|")})` },
  };
});

/** Imports that load nothing when the importing module is loaded. */
const onDemand = ["type-only", "dynamic-import"];

module.exports = {
  forbidden: [
    ...directions,
    {
      name: "nodes-do-not-know-each-other",
      severity: "error",
      from: { path: "^nodes/([^/]+)/" },
      to: { path: "^nodes/", pathNot: "^nodes/($1|shared)/" },
    },
    {
      name: "commands-stay-out-of-the-program",
      severity: "error",
      from: { path: "(^|/)target\\.ts$|^targets/program-parts" },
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
      from: { path: "^(workloads|nodes|analysis|checkers|schema)/" },
      to: { path: "node_modules/@pulumi/" },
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
      name: "checkers-import-what-they-plug-into",
      severity: "error",
      from: { path: "^checkers/" },
      to: { path: ours, pathNot: "^(schema|analysis|workloads/core|nodes/shared)/" },
    },
    {
      name: "no-cycles-of-types-outside-checkers",
      severity: "error",
      from: {},
      to: { circular: true, viaOnly: { pathNot: "^checkers/" } },
    },
    {
      name: "checkers-do-not-know-each-other",
      severity: "error",
      from: { path: "^checkers/([^/]+)/" },
      to: { path: "^checkers/[^/]+/", pathNot: "^checkers/$1/" },
    },
    {
      name: "no-cycles",
      severity: "error",
      from: {},
      to: { circular: true, viaOnly: { dependencyTypesNot: onDemand } },
    },
    { name: "resolvable", severity: "error", from: {}, to: { couldNotResolve: true } },
  ],
  options: {
    doNotFollow: { path: "node_modules" },
    exclude: { path: "^(node_modules|dist|results|test|examples)/" },
    tsPreCompilationDeps: true,
    tsConfig: { fileName: "tsconfig.json" },
    enhancedResolveOptions: { exportsFields: ["exports"], conditionNames: ["import", "node", "default", "types"] },
  },
};
