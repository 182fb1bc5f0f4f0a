/** Prepares a stack for a run, with `pulumi up` only if the network needs it. See docs/decisions/0045-runs-without-pulumi.md. */

import { isDeepStrictEqual } from "node:util";
import { messageOf, RunFailure } from "../../../schema/errors.ts";
import { type RecordedStack, type Replay, replayProgram } from "../../../stacks/replay.ts";
import type { RecordedResource } from "../../../stacks/state-difference.ts";
import { coreApi, ifFound } from "../../../targets/kube-client.ts";
import type { RunPlace } from "../../network/cluster/run-objects.ts";
import { describeDrift } from "../../network/drift/find-drift.ts";
import type { LeasedStack } from "../../network/lease.ts";
import { expiryAfter, renewExpiry } from "../../network/pulumi/expiry.ts";
import type { InterruptSignals } from "../../session.ts";
import { placeOf } from "../request.ts";
import type { Deployment } from "./deploy.ts";
import { imagesIn } from "./refused-image.ts";
import type { RunHost } from "./run-deployment.ts";

interface StackInputs extends Deployment {
  readonly stack: Pick<LeasedStack, "configure" | "drift" | "up" | "isSettled" | "recorded" | "rootSecret">;
  readonly run: string;
}

export class StackHost implements RunHost {
  readonly #inputs: StackInputs;
  readonly #place: RunPlace;

  constructor(inputs: StackInputs) {
    this.#inputs = inputs;
    this.#place = placeOf({ target: inputs, loaded: inputs.loaded });
  }

  async rootSecret(): Promise<string> {
    return await this.#inputs.stack.rootSecret();
  }

  async drift(): Promise<string[]> {
    return describeDrift(await this.#inputs.stack.drift(this.#inputs.connection));
  }

  async prepare(hasFailedRun: boolean, signals: InterruptSignals, images: Set<string>) {
    const reused = hasFailedRun ? undefined : await this.#reuseNetwork();
    const replay = reused ?? (await this.#updateNetwork(signals, images));
    for (const image of imagesIn(replay.network)) images.add(image);
    return { objects: replay.run.map(({ inputs }) => inputs), followsSuccess: reused !== undefined };
  }

  /** Returns undefined unless it is certain that an update would change nothing but the expiry time. */
  async #reuseNetwork(): Promise<Replay | undefined> {
    const { stack, connection, loaded, reporter } = this.#inputs;
    const { ttl } = loaded.experiment;
    if (!(await stack.isSettled(connection))) return undefined;
    const recorded = await stack.recorded();
    if ((ttl === undefined) !== (recorded.config["orrery:expires"] === undefined)) return undefined;
    for (const resource of recorded.resources) {
      if (resource.isExternal && !(await this.#isUnchangedSecret(resource))) return undefined;
    }
    // A changed program may need outputs that the state lacks. If the error has another cause, the update reports it.
    const replay = await this.#replay(recorded).catch(() => undefined);
    if (replay === undefined) return undefined;
    if (replay.difference !== undefined) {
      reporter.info(`updating the network, because its resource ${replay.difference} has changed`);
      return undefined;
    }
    if (ttl !== undefined) {
      const expires = expiryAfter(ttl);
      await stack.configure({ expires }); // Plain `pulumi up` would otherwise restore the earlier time.
      await renewExpiry(coreApi(this.#place.config), recorded.resources, expires);
    }
    return replay;
  }

  /** Returns true if a resource that the program reads is a Secret that still has the recorded data. */
  async #isUnchangedSecret({ type, outputs }: RecordedResource): Promise<boolean> {
    if (type !== "kubernetes:core/v1:Secret") return false;
    const { namespace, name } = Object(outputs.metadata);
    const secret = await ifFound(coreApi(this.#place.config).readNamespacedSecret({ namespace, name }));
    return secret !== undefined && isDeepStrictEqual(secret.data, outputs.data);
  }

  async #updateNetwork(signals: InterruptSignals, images: Set<string>): Promise<Replay> {
    const { stack, connection, loaded, run } = this.#inputs;
    await stack.up(connection, loaded, signals, images);
    return await this.#replay(await stack.recorded()).catch((error: unknown) => {
      throw new RunFailure(`run ${run} cannot be planned: ${messageOf(error)}`, { cause: error });
    });
  }

  async #replay(recorded: RecordedStack): Promise<Replay> {
    const { loaded, run } = this.#inputs;
    return await replayProgram(loaded, { ...recorded, config: { ...recorded.config, "orrery:run": run } });
  }
}
