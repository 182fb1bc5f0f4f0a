/** Drafts the experiment for a team's chart, Kustomize folder or manifests. */
import { existsSync, statSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { yamlText } from "../../schema/advice/format-fix.ts";
import { describeReleases } from "../../schema/charts/describe.ts";
import type { Release } from "../../schema/charts/releases.ts";
import { type RenderedSet, repositoryOf } from "../../schema/charts/sections.ts";
import { InputError } from "../../schema/errors.ts";

/** Marks what the user must complete. */
export const draftMark = "FILL IN";

/** Returns the release at a path, or undefined if the path is neither a folder nor a chart's archive. */
export function releaseAt(path: string, values: readonly string[] | undefined): Release | undefined {
  const isFolder = statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
  const isArchive = path.endsWith(".tgz") && existsSync(path);
  if (!isFolder && !isArchive) return undefined;
  const has = (...files: string[]) => files.some((file) => existsSync(join(path, file)));
  if (isArchive || has("Chart.yaml")) return { name: "net", helm: path, ...(values && { values: [...values] }) };
  const isKustomization = has("kustomization.yaml", "kustomization.yml", "Kustomization");
  return { name: "net", [isKustomization ? "kustomize" : "manifests"]: path };
}

/** The requests of the chains that their usual port identifies, and of any other network. */
const clients = [
  {
    port: 8545,
    lines: [
      "chain:",
      "  preset: evm",
      `  # fundFrom: ${draftMark} the private key of an account that the chart's genesis funds`,
    ],
    load: "{ transfer: 1 }",
  },
  {
    port: 26_657,
    lines: [
      "chain: { preset: cometbft }",
      `# operations: ${draftMark} a request that sends a transaction, as in \`orrery new cometbft\``,
    ],
    load: "{ send: 1 }",
  },
];
const otherClient = {
  port: undefined,
  lines: [
    `# operations: ${draftMark} the requests that users send, or a \`connector\` if they do not use HTTP`,
    '#   put: { put: "/kv/{key}", body: "{value}", writes: true }',
    '#   get: { get: "/kv/{key}", reads: body }',
  ],
  load: "{ put: 1, get: 1 }",
};

/**
 * Returns the name and the text of the experiment. Objects that Orrery would refuse are listed under `omit`.
 *
 * @throws InputError if the release cannot be rendered, or has no StatefulSet
 */
export function draftExperiment(release: Release): { readonly name: string; readonly text: string } {
  const path = release.helm ?? release.kustomize ?? release.manifests ?? "";
  const describe = (one: Release) => describeReleases([{ release: one, place: path }], new Map());
  const { refused } = describe(release);
  const kept = { ...release, ...(refused.length > 0 && { omit: refused }) };
  const { rendered, problems } = describe(kept);
  if (problems.length > 0) throw new InputError(problems.map(({ rule }) => ({ path, rule, fix: valuesFix })));
  const members = likelyMembers(rendered.sets);
  const [first] = members;
  if (first === undefined) throw new InputError([{ path, rule: "it has no StatefulSet with a pod.", fix: valuesFix }]);
  const client = clients.find(({ port }) => Object.values(first.ports).includes(port)) ?? otherClient;
  const ports = Object.entries(first.ports).sort(
    ([, one], [, other]) => Number(other === client.port) - Number(one === client.port),
  );
  const count = members.reduce((sum, { replicas }) => sum + replicas, 0);
  const name =
    basename(resolve(path))
      .replace(/(-v?\d.*)?\.tgz$/, "")
      .toLowerCase()
      .replaceAll(/[^a-z0-9]+/g, "-")
      .replace(/^[^a-z]*/, "") || "network";
  const network = [
    "system: custom",
    `deploy: # ${count < 3 ? `${draftMark} values for at least 3 members; it has ${count}` : `${count} members`}`,
    `  - ${yamlText(kept)}`,
    ...(rendered.sets.length > 1
      ? [`members: ${yamlText(members.map((set) => set.name))} # the other StatefulSets are groups`]
      : []),
    "# images: # replacements, for example to test a build of your own",
    ...[...new Set(rendered.images.map(repositoryOf))].map((repository) => `#   ${repository}: { build: ./folder }`),
    ports.length === 0
      ? `# ports: ${draftMark} the port that receives the requests, as { http: 8080 }`
      : `ports: ${yamlText(Object.fromEntries(ports))} # the first one receives the requests`,
    ...client.lines,
  ];
  const workload = [`operations: ${client.load}`, "arrival: { rate: 20/s }", "phases: { measure: 30s }"];
  const section = (key: string, lines: readonly string[]) => [`${key}:`, ...lines.map((line) => `  ${line}`)];
  const lines = [
    "schema: orrery/v1",
    `name: ${name}`,
    ...section("network", network),
    ...section("workload", workload),
  ];
  return { name, text: `${lines.join("\n")}\n` };
}

const valuesFix = "Pass the values that it needs with --values <file>.";

/** The members are the StatefulSets that run the image with the most pods. */
function likelyMembers(sets: readonly RenderedSet[]): RenderedSet[] {
  const podsOf = (same: readonly RenderedSet[]) => same.reduce((sum, { replicas }) => sum + replicas, 0);
  const byImage = Map.groupBy(sets, ({ containers }) => containers[0]?.image);
  return [...byImage.values()].sort((one, other) => podsOf(other) - podsOf(one))[0] ?? [];
}
