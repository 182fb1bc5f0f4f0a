import { describe, expect, test } from "vitest";
import { execute } from "../../../support/cli.ts";
import { rendered } from "../../../support/custom-startup.ts";

describe("stable addresses", () => {
  const stableAddresses = true;

  test("expand {address} to the pod's own address, and leave a shell variable of that name unchanged", async () => {
    const command = ["echo", "{address}:90", "{groups.shared[0].address}", `\${address}`];
    const [, , script = ""] =
      (await rendered({ stableAddresses, command })).pod("member")?.containers[0]?.command ?? [];
    const env = {
      ORRERY_ORDINAL: "1",
      ORRERY_ADDRESS_MEMBER_1: "10.0.0.1",
      ORRERY_ADDRESS_MEMBER_SHARED_0: "10.0.0.9",
    };
    const { stdout } = await execute("sh", ["-c", script.replaceAll("$$", "$")], { env });
    expect(stdout).toBe(`10.0.0.1:90 10.0.0.9 \${address}\n`);
  });
});
