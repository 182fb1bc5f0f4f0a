import type { BuiltInPresetDriver } from "../../workloads/core/preset-driver.ts";
import type { BlockRequest } from "../../workloads/core/whole-answers.ts";

export const blockRequestsFor = (height: number): BlockRequest[] =>
  ["block", "block_results"].map((method) => ({ method, params: { height: String(height) } }));

/** Recognizes the error of `block_results` at a node with `discard_abci_responses`. */
export const discardsResults = (error: string): boolean => error.includes("node is not persisting");

export const cometbftDriver: BuiltInPresetDriver = {
  wholeAnswers: () => ({
    requestsFor: blockRequestsFor,
    meaningOf: ({ data }) => (discardsResults(String(data)) ? "unsupported" : undefined),
  }),
};
