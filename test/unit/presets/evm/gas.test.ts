import { expect, test } from "vitest";
import { GasCost } from "../../../../presets/evm/gas.ts";

test.each([
  [101, [200]],
  [201, [200, 402]],
])(
  "if an estimate of 100 has become %i, a transaction that reverts is sent with the limits %j",
  async (later, limits) => {
    const estimates = [100, later];
    const cost = await GasCost.measure(
      0,
      async () => estimates.shift() ?? 0,
      (estimate) => 2 * estimate,
    );
    const offered: number[] = [];
    const revert = async (gas: number) => {
      offered.push(gas);
      return { ok: false, code: "reverted", endpoint: 0, attempts: 1 };
    };
    await cost.send(revert, { remainingMs: () => 1_000 });
    expect(offered).toEqual(limits);
  },
);
