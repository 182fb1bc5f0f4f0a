import * as k8s from "@pulumi/kubernetes";
import { expect, it } from "vitest";
import { runningHolders } from "../../../cli/pulumi/stack-locks.ts";
import { conformance, type TestStack } from "./harness.ts";

conformance("a killed update", (bench) => {
  /** A Job of one name, always. */
  const job = (stack: TestStack, command: string[], edition: string, isAwaited = true) =>
    stack.program(({ namespace, opts }) => {
      const annotations: Record<string, string> = isAwaited ? {} : { "pulumi.com/skipAwait": "true" };
      const containers = [{ name: "main", image: bench.target().image, command }];
      const spec = { template: { spec: { restartPolicy: "Never", terminationGracePeriodSeconds: 1, containers } } };
      new k8s.batch.v1.Job(
        "job",
        { metadata: { namespace, name: "job", annotations, labels: { edition } }, spec },
        opts,
      );
      return {};
    });

  it("is finished by the next one, where it had replaced an object under the same name", async () => {
    const stack = await bench.stack("killed");
    await job(stack, ["true"], "first").run("up");
    let isWaiting = () => {};
    const waiting = new Promise<void>((resolve) => {
      isWaiting = resolve;
    });
    const endless = ["sleep", "3600"];
    const killed = job(stack, endless, "second").fails("up", {
      onText: (text) => {
        if (text.includes("Waiting for Job")) isWaiting();
      },
    });
    await Promise.race([waiting, killed]);
    const [holder] = await stack.holders();
    expect(runningHolders(holder === undefined ? [] : [holder])).toHaveLength(1);
    process.kill(holder?.pid ?? Number.NaN, "SIGKILL");
    await killed;
    expect(runningHolders(await stack.holders())).toEqual([]);

    await stack.recover();
    expect((await job(stack, endless, "third", false).run("up")).changes).toEqual({ same: 2, update: 1 });
    expect((await stack.run("preview")).changes).toEqual({ same: 3 });
    await stack.run("destroy");
  });
});
