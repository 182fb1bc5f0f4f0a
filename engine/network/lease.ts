/** Decides who owns a network, and is the only way to change its stack. See docs/decisions/0050-one-owner-for-each-network.md. */

import type { TargetConnection } from "../../components/cluster-target.ts";
import { preparePulumi } from "../run/prepare/target.ts";
import type { Session } from "../session.ts";
import type { StackLocks } from "./locks.ts";
import { markAsKept } from "./pulumi/namespaces.ts";
import type { ExperimentStack } from "./pulumi/stack.ts";
import { storedSettings } from "./pulumi/stack-file.ts";
import { WritableStack } from "./pulumi/writable-stack.ts";

/** Identifies a command that may destroy the network that it deploys. A network without a claim belongs to the user. */
export interface Claim {
  /** It is unique to a command, or to a study that several commands continue. */
  readonly id: string;
  /** The IDs of an unfinished study that this one replaces. */
  readonly formerIds?: readonly string[];
  /** The experiment's own stack. It marks the network as temporary: once its lock is free, any command may destroy it. */
  readonly slotOf?: string | undefined;
}

export type LeasedStack = ExperimentStack & Pick<WritableStack, "select" | "configure" | "clearState" | "up">;

/** Locks a stack, which need not exist, and reads it. Changes nothing. */
export async function acquireNetwork(name: string, locks: StackLocks, session: Session): Promise<NetworkLease> {
  await locks.take(name);
  const stack = new WritableStack(name, await preparePulumi(session), session.reporter);
  await stack.load();
  return new NetworkLease(stack, session);
}

const noOwner = { createdBy: undefined, slotOf: undefined };

export class NetworkLease {
  readonly #stack: WritableStack;
  readonly #session: Session;
  #owner: { readonly claim: Claim; readonly cluster: TargetConnection } | undefined;

  constructor(stack: WritableStack, session: Session) {
    this.#stack = stack;
    this.#session = session;
  }

  get stack(): LeasedStack {
    return this.#stack;
  }

  /** True if {@link assign} has given the network to this command. */
  get isOwned(): boolean {
    return this.#owner !== undefined;
  }

  /** Returns true if the stack has no network, or one that was deployed for this claim and never used by a user. */
  async isAvailableTo({ id, formerIds = [], slotOf }: Claim, cluster: TargetConnection): Promise<boolean> {
    if (!(await this.#stack.mayHoldData(cluster))) return true;
    const stored = await storedSettings(this.#stack.name);
    // Versions without `createdBy` left the ID of an interrupted run, which every later command removed.
    const isCreator = [id, ...formerIds].includes(stored.createdBy ?? stored.run ?? "");
    const isTemporary = slotOf !== undefined && stored.slotOf !== undefined;
    return (isCreator || isTemporary) && !(await this.#stack.isTakenOver(cluster));
  }

  /** Stores the owner before anything is deployed. It is the user, unless the network is available to the claim. */
  async assign(claim: Claim | undefined, cluster: TargetConnection): Promise<void> {
    if (claim === undefined || !(await this.isAvailableTo(claim, cluster))) return await this.leaveToUser(cluster);
    await this.#stack.configure({ createdBy: claim.id, slotOf: claim.slotOf });
    this.#owner = { claim, cluster };
  }

  /** From now on, only a command that names the network destroys it. */
  async leaveToUser(cluster: TargetConnection): Promise<void> {
    this.#owner = undefined;
    await this.#stack.configure(noOwner);
    const { namespace } = await this.#stack.outputs();
    if (typeof namespace === "string" && (await this.#stack.mayHoldData(cluster))) await markAsKept(cluster, namespace);
  }

  /**
   * Destroys the network if it still belongs to this command, which then also owns the next one.
   *
   * @returns false if the network is the user's
   */
  async destroyIfOwned(): Promise<boolean> {
    await this.#stack.load();
    if (this.#owner === undefined || !(await this.isAvailableTo(this.#owner.claim, this.#owner.cluster))) return false;
    if (!(await this.#stack.isEmpty())) await this.#stack.destroy(this.#session.signals);
    return true;
  }

  async isTemporary(): Promise<boolean> {
    const { slotOf } = await storedSettings(this.#stack.name);
    return slotOf !== undefined && (await this.#stack.load()) && !(await this.#stack.isTakenOver());
  }

  /** The stack of a copy is removed too. By default, the experiment's own stack keeps its target options and images. */
  async destroyIfTemporary({ remove = false } = {}): Promise<void> {
    const { slotOf } = await storedSettings(this.#stack.name);
    if (await this.isTemporary()) await this.destroyOnRequest({ remove: remove || slotOf !== this.#stack.name });
  }

  /** Destroys a network whoever owns it, because the user has named it. */
  async destroyOnRequest({ remove = false } = {}): Promise<void> {
    await this.#stack.destroy(this.#session.signals);
    if (remove) await this.#stack.remove();
    else await this.#stack.configure({ ...noOwner, run: undefined, activeRun: undefined, expires: undefined });
  }
}
