import {
  collectFindings,
  orLess,
  orMore,
  SuggestedValue,
  type ValidationFinding,
  valueRange,
} from "../advice/fixes.ts";
import type { FaultKind } from "../faults/faults.ts";
import { ingressProblems } from "../network/ingress.ts";
import { gasProblems } from "./quorum-gas-costs.ts";
import {
  contractLimitMs,
  hasBootnode,
  maxPerNodeStatefulSets,
  type QuorumSection as Network,
  quorumSize,
  supportedPrivacyModes,
  validatorCount,
} from "./quorum-network.ts";
import { twinProblems } from "./quorum-twins.ts";
import type { Load } from "./system.ts";

/** The operations that send a transaction. */
export const quorumWrites = ["transfer", "contract_call", "private_transfer", "deploy"];
/** The operations that use a contract that drivers deploy before the load. */
const contractOperations = ["contract_call", "contract_read", "private_transfer"];

/** Returns a problem for each fault that this network's volumes do not support. */
export const faultProblems = (
  { layout, volumes }: Pick<Network, "layout" | "volumes">,
  faults: readonly { readonly kind: FaultKind }[],
): ValidationFinding[] =>
  faults.flatMap(({ kind }, index) => {
    const fix = { [`faults[${index}].kind`]: "kill" };
    return collectFindings(
      (kind === "wipe" || kind === "start") &&
        layout === "set-per-node" && {
          path: `faults[${index}]`,
          rule: "nodes that each have their own StatefulSet do not get new volumes automatically.",
          fix,
        },
      kind === "power" &&
        volumes !== undefined && {
          path: `faults[${index}]`,
          rule: "the nodes' volumes are host folders, which do not support power faults.",
          fix,
        },
    );
  });

export function networkProblems(section: Network): ValidationFinding[] {
  const { client, consensus, privacy, manager, chainId, layout, volumes, nodes, validators, blockPeriod } = section;
  const known = supportedPrivacyModes[client];
  const supported = known[consensus];
  return [
    ...collectFindings(
      supported === undefined && {
        path: "network.consensus",
        rule: `${client} does not support ${consensus}.`,
        fix: [{ "network.client": "goquorum" }, ...Object.keys(known).map((one) => ({ "network.consensus": one }))],
      },
      supported?.includes(privacy) === false && {
        path: "network.privacy",
        rule: `${client} with ${consensus} does not support private transactions.`,
        fix: [{ "network.privacy": "none" }, { "network.client": "goquorum", "network.consensus": "qbft" }],
      },
      manager === "tessera" &&
        privacy !== "tessera" && {
          path: "network.manager",
          rule: `Tessera does not support private transactions with privacy: ${privacy}.`,
          fix: [
            ...(supported?.includes("tessera") === true ? [{ "network.privacy": "tessera" }] : []),
            { "network.manager": null },
          ],
        },
      volumes !== undefined &&
        layout !== "set-per-node" && {
          path: "network.volumes",
          rule: "a single StatefulSet for all nodes can only use the cluster's storage.",
          fix: [
            {
              "network.layout": "set-per-node",
              ...(nodes > maxPerNodeStatefulSets ? { "network.nodes": maxPerNodeStatefulSets } : {}),
            },
            { "network.volumes": null },
          ],
        },
      // A transaction signed for chain 1 (EIP-155) has a `v` of 37 or 38, which GoQuorum uses to mark private
      // transactions.
      client === "goquorum" &&
        chainId === 1 && {
          path: "network.chainId",
          rule: "goquorum treats every transaction signed for chain 1 as private.",
          fix: { "network.chainId": new SuggestedValue(1337, "any other number, such as 1337") },
        },
      layout === "set-per-node" &&
        nodes > maxPerNodeStatefulSets && {
          path: "network.layout",
          rule: `${nodes} nodes would need as many StatefulSets and claims.`,
          fix: [
            { "network.nodes": orLess(maxPerNodeStatefulSets) },
            ...(volumes === undefined ? [{ "network.layout": "one-set" }] : []),
          ],
        },
      validators !== undefined &&
        validators > nodes && {
          path: "network.validators",
          rule: `${validators} validators are more than the ${nodes} nodes, so they could never form a majority.`,
          fix: { "network.validators": valueRange(1, nodes) },
        },
      consensus === "raft" &&
        validators !== undefined &&
        validators < nodes && {
          path: "network.validators",
          rule: "every node of a raft network takes part in consensus; observers are not supported.",
          fix: [{ "network.validators": null }, { "network.consensus": "qbft" }],
        },
      privacy !== "none" &&
        nodes < 2 && {
          path: "network.privacy",
          rule: "a private transaction has at least two parties, and there is 1 node.",
          fix: { "network.nodes": orMore(2) },
        },
      consensus !== "raft" &&
        blockPeriod % 1000 !== 0 && {
          path: "network.blockPeriod",
          rule: `${consensus} needs whole seconds, not ${blockPeriod} ms.`,
          fix: { "network.blockPeriod": `${Math.ceil(blockPeriod / 1000)}s` },
        },
    ),
    ...addressProblems(section),
    ...twinProblems(section),
    ...ingressProblems(section.racecourse, "network.racecourse"),
  ];
}

function addressProblems(section: Network): ValidationFinding[] {
  const { bootnode, nodes } = section.addresses;
  const funded = section.allocations.map(({ address }) => address.toLowerCase());
  return collectFindings(
    bootnode !== undefined &&
      !hasBootnode(section) && {
        path: "network.addresses.bootnode",
        rule: "there is no bootnode to assign an address to.",
        fix: [{ "network.addresses.bootnode": null }, ...(section.twins ? [] : [{ "network.bootnode": true }])],
      },
    bootnode !== undefined &&
      hasBootnode(section) &&
      bootnode === nodes && {
        path: "network.addresses.nodes",
        rule: `${nodes} is the bootnode's address.`,
        fix: [{ "network.addresses.nodes": null }, "write another address"],
      },
    ...funded.map(
      (address, index) =>
        funded.indexOf(address) < index && {
          path: `network.allocations[${index}].address`,
          rule: `${address} has a balance already.`,
          fix: { [`network.allocations[${index}]`]: null },
        },
    ),
  );
}

export function loadProblems(section: Network, load: Load<{ valueSize: number }>): ValidationFinding[] {
  const { client, consensus, privacy, accounts, blockPeriod, gasLimit } = section;
  const { operations, workers } = load;
  const supported = supportedPrivacyModes[client][consensus]?.includes("constellation") === true;
  const others = supported ? {} : { "network.client": "goquorum", "network.consensus": "qbft" };
  const isOnly = Object.keys(operations).length === 1;
  const needsContract = contractOperations.find((name) => operations[name] !== undefined);
  const longestMs = contractLimitMs / 2; // A transaction may be included only in the second block after it was sent.
  return [
    ...collectFindings(
      privacy === "none" &&
        operations.private_transfer !== undefined && {
          path: "workload.operations.private_transfer",
          rule: "private transactions are not enabled on this network.",
          fix: [
            { ...others, "network.privacy": "constellation" },
            isOnly ? { "workload.operations": { transfer: 1 } } : { "workload.operations.private_transfer": null },
          ],
        },
      accounts < workers && {
        path: "network.accounts",
        rule: `${accounts} accounts are too few for ${workers} workers; each worker needs its own account.`,
        fix: [{ "network.accounts": orMore(workers) }, { "workload.workers": orLess(accounts) }],
      },
      needsContract !== undefined &&
        blockPeriod > longestMs && {
          path: "network.blockPeriod",
          rule: `${needsContract} needs a contract, which must be in a block within ${contractLimitMs / 1000} s after the drivers start.`,
          fix: { "network.blockPeriod": orLess(`${longestMs / 1000}s`) },
        },
    ),
    ...gasProblems(gasLimit, load),
  ];
}

export function quorumWarnings(section: Network, { operations, timeout }: Load): ValidationFinding[] {
  const { deterministic, consensus, nodes, validators, blockPeriod } = section;
  const count = validatorCount(section);
  const field = validators === undefined ? "network.nodes" : "network.validators";
  const writeOperation = Object.keys(operations).find((name) => quorumWrites.includes(name));
  return collectFindings(
    deterministic && {
      path: "network.deterministic",
      rule: "anyone who knows the seed can derive every key.",
      fix: [{ "network.deterministic": null }, "use it only for tests"],
    },
    count > 1 &&
      quorumSize(consensus, count) === count && {
        path: field,
        rule: `${count} validators tolerate no failure.`,
        fix: [
          { ...(nodes < 3 && validators !== undefined ? { "network.nodes": 3 } : {}), [field]: orMore(3) },
          { [field]: 1 },
        ],
      },
    // Transactions that are sent just after a block would time out before the next block.
    writeOperation !== undefined &&
      timeout <= blockPeriod && {
        path: "workload.timeout",
        rule: `${writeOperation} times out after ${timeout} ms, and blocks are ${blockPeriod} ms apart, so many operations may fail.`,
        fix: { "workload.timeout": orMore(`${2 * blockPeriod}ms`) },
      },
  );
}
