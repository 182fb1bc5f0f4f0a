import { describe, expect, test } from "vitest";
import { customResourceDefinitions } from "../../../../schema/keramik/crd.ts";
import { orrery } from "../../../support/cli.ts";

describe("the Keramik CRDs", () => {
  test("match the output of `orrery crd`", async () => {
    const { code, stdout } = await orrery(["crd", "--spelling", "seed", "--json"]);
    expect(code).toBe(0);
    expect(JSON.parse(stdout)).toEqual(JSON.parse(JSON.stringify(customResourceDefinitions("seed"))));
  });
});
