import type { z } from "zod";
import { orMore, type ValidationFinding } from "../advice/fixes.ts";
import {
  type CeramicSection,
  ceramicGroups,
  deploysAnchorService,
  isPublicNetwork,
  maxCeramicPeers,
} from "./ceramic-network.ts";
import type { ceramicParameters } from "./ceramic-workload.ts";
import type { Load } from "./system.ts";

type CeramicLoad = Load<z.output<typeof ceramicParameters>>;

const externalAnchorServiceEdit = { "network.casApiUrl": "http://cas.example:8081" };
const externalChainEdit = { "network.ethRpcUrl": "http://chain.example:8545" };

/** Returns the edit that makes all groups run the given IPFS implementation. */
const switchIpfsEdit = (kind: "go" | "rust", groups: CeramicSection["groups"]) =>
  Object.fromEntries(
    groups.flatMap(({ ipfs }, index) => (ipfs.kind === kind ? [] : [[`network.groups[${index}].ipfs`, { kind }]])),
  );

export const ceramicProblems = (network: CeramicSection): ValidationFinding[] => [
  ...nameProblems(network),
  ...weightProblems(network),
  ...anchorProblems(network),
  ...anchorServiceProblems(network),
];

function nameProblems(network: CeramicSection): ValidationFinding[] {
  const names = ceramicGroups(network).map(({ name }) => name);
  return names.flatMap((name, index) => {
    const path = `network.groups[${index}].name`;
    const fix = { [path]: `${name}-${index}` };
    return names.indexOf(name) < index ? [{ path, rule: `two groups are named ${name}.`, fix }] : [];
  });
}

/** Returns a problem if a group's weight gives it no peers. */
function weightProblems(network: CeramicSection): ValidationFinding[] {
  const empty = ceramicGroups(network).findIndex(({ replicas }) => replicas === 0);
  if (empty < 0) return [];
  const enough = Array.from({ length: maxCeramicPeers }, (_, index) => index + 1).find((replicas) =>
    ceramicGroups({ ...network, replicas }).every((group) => group.replicas > 0),
  );
  return [
    {
      path: `network.groups[${empty}].weight`,
      rule: `${ceramicGroups(network)[empty]?.name} gets none of the ${network.replicas} replicas.`,
      fix: [
        enough === undefined
          ? { [`network.groups[${empty}].weight`]: Math.max(...network.groups.map(({ weight }) => weight)) }
          : { "network.replicas": enough },
        { [`network.groups[${empty}]`]: null },
      ],
    },
  ];
}

function anchorServiceProblems(network: CeramicSection): ValidationFinding[] {
  if (network.cas.service !== "ceramic-anchor-service" || deploysAnchorService(network)) return [];
  return [
    {
      path: "network.cas.service",
      rule: "the network has no anchor service of its own.",
      fix: { "network.cas.service": null },
    },
  ];
}

function anchorProblems({ networkType, casApiUrl, ethRpcUrl, cas }: CeramicSection): ValidationFinding[] {
  if (networkType === "inmemory" && casApiUrl !== undefined) {
    return [
      {
        path: "network.casApiUrl",
        rule: "an inmemory network has no anchors, so the anchor service would not be used.",
        fix: [{ "network.casApiUrl": null }, { "network.networkType": "dev-unstable" }],
      },
    ];
  }
  if (networkType !== "local") return [];
  if (casApiUrl === undefined && !cas.enabled) {
    return [
      {
        path: "network.cas.enabled",
        rule: "a local network needs an anchor service, and its own is disabled.",
        fix: [{ "network.cas.enabled": true }, { ...externalAnchorServiceEdit, ...externalChainEdit }],
      },
    ];
  }
  if (casApiUrl === undefined && ethRpcUrl !== undefined) {
    return [
      {
        path: "network.ethRpcUrl",
        rule: "the network's anchor service writes to its own chain, but anchors would be verified against another.",
        fix: [{ "network.ethRpcUrl": null }, externalAnchorServiceEdit],
      },
    ];
  }
  return casApiUrl !== undefined && ethRpcUrl === undefined
    ? [
        {
          path: "network.casApiUrl",
          rule: "peers of a local network do not start without the chain that this service writes to.",
          fix: [externalChainEdit, { "network.casApiUrl": null }],
        },
      ]
    : [];
}

/** Returns a problem for each operation that has no documents to work on or that the peers do not support. */
export function ceramicLoadProblems(
  { groups }: CeramicSection,
  { operations, parameters }: CeramicLoad,
): ValidationFinding[] {
  const problems: ValidationFinding[] = [];
  const documentOperation = ["update", "read", "query"].find((name) => operations[name] !== undefined);
  if (documentOperation !== undefined && parameters.documents === 0) {
    problems.push({
      path: "workload.parameters.documents",
      rule: `${documentOperation} needs documents, and none are created before the load starts.`,
      fix: { "workload.parameters.documents": orMore(1) },
    });
  }
  if (operations.query !== undefined && parameters.shapes.every((shape) => shape === "small")) {
    problems.push({
      path: "workload.parameters.shapes",
      rule: "query filters by a field that small documents do not have.",
      fix: [["small", "large"], ["kilobyte"]].map((shapes) => ({ "workload.parameters.shapes": shapes })),
    });
  }
  const onBlocks = ["ipfs_put", "ipfs_get"].filter((name) => operations[name] !== undefined);
  if (onBlocks.length > 0 && groups.some(({ ipfs, pulledIpfs }) => (pulledIpfs ?? ipfs).kind === "rust")) {
    problems.push({
      path: `workload.operations.${onBlocks[0]}`,
      rule: "ceramic-one does not accept blocks over the IPFS RPC API: block/put was removed in January 2024.",
      fix: [switchIpfsEdit("go", groups), { "workload.operations": { create: 1 } }],
    });
  }
  if (operations.recon_event !== undefined && groups.some(({ ipfs }) => ipfs.kind !== "rust" && !ipfs.image)) {
    problems.push({
      path: "workload.operations.recon_event",
      rule: "only ceramic-one accepts such events, and the peers run kubo.",
      fix: [switchIpfsEdit("rust", groups), { "workload.operations": { create: 1 } }],
    });
  }
  return problems;
}

export function ceramicWarnings(network: CeramicSection, { parameters }: CeramicLoad): ValidationFinding[] {
  const { replicas, bootstrap, groups, networkType, casApiUrl, ethRpcUrl } = network;
  const problems: ValidationFinding[] = [];
  if (replicas > 1 && !bootstrap.enabled) {
    problems.push({
      path: "network.bootstrap.enabled",
      rule: "the peers are not connected to each other, so nothing is replicated.",
      fix: [{ "network.bootstrap.enabled": true }, "connect them yourself"],
    });
  }
  if (new Set(groups.map(({ ipfs }) => ipfs.kind)).size > 1) {
    problems.push({
      path: "network.groups",
      rule: "kubo announces writes over pubsub and current ceramic-one over Recon, so peers of one kind may not see writes from the other.",
      fix: [switchIpfsEdit("go", groups), "keep it if the images are compatible"],
    });
  }
  if (parameters.anchors !== undefined && networkType === "inmemory") {
    problems.push({
      path: "workload.parameters.anchors",
      rule: "an inmemory network has no anchors, so only missing documents can be found.",
      fix: [{ "workload.parameters.anchors": null }, { "network.networkType": "local" }],
    });
  }
  if (isPublicNetwork(network) && casApiUrl === undefined) {
    problems.push({
      path: "network.networkType",
      rule: `the peers use the public anchor service of ${networkType}, which must be reachable.`,
      fix: ["make sure that the peers can reach it", externalAnchorServiceEdit],
    });
  }
  if (isPublicNetwork(network) && casApiUrl !== undefined && ethRpcUrl === undefined) {
    problems.push({
      path: "network.casApiUrl",
      rule: "without the chain that this service writes to, the peers cannot check its anchors.",
      fix: externalChainEdit,
    });
  }
  return problems;
}
