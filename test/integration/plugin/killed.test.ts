import * as k8s from "@pulumi/kubernetes";
import { expect, it } from "vitest";
import { runningHolders } from "../../../engine/network/pulumi/stack-locks.ts";
import { conformance, type TestStack } from "./harness.ts";

conformance("a killed update", (fixture) => {
  /** Sets a program that declares one Job, always with the same name. */
  const job = (stack: TestStack, command: string[], edition: string, isAwaited = true) =>
    stack.program(({ namespace, opts }) => {
      const annotations: Record<string, string> = isAwaited ? {} : { "pulumi.com/skipAwait": "true" };
      const containers = [{ name: "main", image: fixture.target().image, command }];
      const spec = { template: { spec: { restartPolicy: "Never", terminationGracePeriodSeconds: 1, containers } } };
      new k8s.batch.v1.Job(
        "job",
        { metadata: { namespace, name: "job", annotations, labels: { edition } }, spec },
        opts,
      );
      return {};
    });

  it("the next update succeeds after pulumi was killed while replacing an object with another of the same name", async () => {
    const stack = await fixture.stack("killed");
    await job(stack, ["true"], "first").run("up");
    let signalWaiting = () => {};
    const waiting = new Promise<void>((resolve) => {
      signalWaiting = resolve;
    });
    const longCommand = ["sleep", "3600"];
    const killed = job(stack, longCommand, "second").fails("up", {
      onText: (text) => {
        if (text.includes("Waiting for Job")) signalWaiting();
      },
    });
    await Promise.race([waiting, killed]);
    const [holder] = await stack.holders();
    expect(runningHolders(holder === undefined ? [] : [holder])).toHaveLength(1);
    process.kill(holder?.pid ?? Number.NaN, "SIGKILL");
    await killed;
    expect(runningHolders(await stack.holders())).toEqual([]);

    await stack.recover();
    expect((await job(stack, longCommand, "third", false).run("up")).changes).toEqual({ same: 2, update: 1 });
    expect((await stack.run("preview")).changes).toEqual({ same: 3 });
    await stack.run("destroy");
  });
});
