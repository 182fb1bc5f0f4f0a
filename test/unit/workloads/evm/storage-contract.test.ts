import { expect, test } from "vitest";
import { contractBytes } from "../../../../schema/systems/quorum-gas-costs.ts";
import { deployCode } from "../../../../workloads/evm/storage-contract.ts";

test("the contract size in the deployment gas estimate matches the actual bytecode", () => {
  expect(deployCode).toHaveLength(contractBytes);
});
