/** Pulumi does not end a program whose engine was killed. A run would continue unseen, and keep its network locked. */

import * as pulumi from "@pulumi/pulumi";

const pollMs = 1_000;
/** The state of a gRPC channel whose server refuses connections. */
const transientFailure = 3;

const exit = (): never => process.exit(1);

/** Ends this process once its engine is gone. An inline program shares its process with its host, and continues. */
export function exitWithEngine(): void {
  if (!process.env.PULUMI_NODEJS_ENGINE || process.stderr.listeners("error").includes(exit)) return;
  // The SDK prints a message that it cannot deliver, and logs the failed write as another one. That loop blocks all timers.
  process.stderr.on("error", exit);
  const channel = Object(pulumi.runtime.getEngine()).getChannel?.();
  setInterval(() => {
    if (channel?.getConnectivityState(true) === transientFailure) exit();
  }, pollMs).unref();
}
