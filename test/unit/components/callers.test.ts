import * as pulumi from "@pulumi/pulumi";
import { expect, test } from "vitest";
import { createNetwork } from "../../../components/systems.ts";
import { loadExperiment } from "../../../schema/load.ts";
import { systemNames } from "../../../schema/systems/index.ts";
import { render } from "../../../stacks/render.ts";
import { sampleTarget } from "../../../stacks/sample.ts";

test.each(systemNames())(
  "rejects a %s network whose list of allowed client pods (`callers`) is empty, instead of allowing all traffic",
  async (system) => {
    const { experiment } = await loadExperiment(`examples/${system}.yaml`);
    const built = render(() => {
      const target = sampleTarget();
      const namespace = { name: "one", created: pulumi.output("one"), resource: target.provider };
      const rootSecret = pulumi.secret("01".repeat(32));
      const args = { experiment, target, namespace, rootSecret, callers: [] };
      createNetwork("network", args, { parent: target.provider });
    });
    await expect(built).rejects.toThrow("network: callers = []: no operation could be sent.");
  },
);
