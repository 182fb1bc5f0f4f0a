import type { SignedBlock } from "../duties.ts";
import { type FinalBlocks, shortHash } from "./final-blocks.ts";
import type { ChainRun } from "./run.ts";

/** Returns the blocks of the final chain that became final during the run, with the validators that they name. */
export function signedBlocksOf({ all }: ChainRun, finalBlocks: FinalBlocks): SignedBlock[] {
  const { rows, data, texts } = all.chain_validators;
  const lists = (column: "signers" | "validators" | "evidence") =>
    (texts[column] ?? []).map((text) => (text === "" ? [] : text.split(",")));
  const signers = lists("signers");
  const validators = lists("validators");
  const accused = lists("evidence");
  // A later row for the same block has more signers.
  const byHash = new Map<string, SignedBlock>();
  for (let row = 0; row < rows; row += 1) {
    const height = data.height[row] ?? 0;
    const hash = texts.hash[data.hash[row] ?? -1] ?? "";
    if (height <= (all.startHeight ?? 0) || finalBlocks.hashAt(height) !== hash) continue;
    byHash.set(hash, {
      height,
      atMs: (data.time_us[row] ?? 0) / 1000,
      proposer: texts.proposer[data.proposer[row] ?? -1],
      signers: signers[data.signers[row] ?? -1] ?? [],
      validators: validators[data.validators[row] ?? -1],
      accused: accused[data.evidence[row] ?? -1] ?? [],
    });
  }
  return [...byHash.values()].sort((one, other) => one.height - other.height);
}

/** Returns the pod that is a validator, or the validator's shortened name if no member reported it. */
export function validatorName({ all, spec }: ChainRun, validator: string): string {
  const member = spec.endpoints.find(({ ordinal }) => all.identities?.[ordinal] === validator);
  return member?.pod ?? shortHash(validator);
}
