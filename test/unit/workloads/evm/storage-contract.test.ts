import { expect, test } from "vitest";
import { contractBytes } from "../../../../schema/systems/quorum-gas-costs.ts";
import { deployCode } from "../../../../workloads/evm/storage-contract.ts";

test("the gas that deploying takes is reckoned with the size of the contract's code", () => {
  expect(deployCode).toHaveLength(contractBytes);
});
