import { z } from "zod";
import type { PlannedMemberFault, RunSpec } from "../../../schema/run/spec.ts";
import { AgentDirectory } from "../network/agent-directory.ts";
import type { Pod } from "../pod.ts";

/** A fault in the format that a fault agent accepts. See nodes/fault-agent/README.md for the protocol. */
export type AgentFault =
  | "power"
  | "memory"
  | "sync"
  | { readonly clock: NonNullable<PlannedMemberFault["clock"]> }
  | { readonly disk: NonNullable<PlannedMemberFault["disk"]> };

/** A fault that a node's agent keeps active on one member for as long as the connection stays open. */
export interface AgentHit {
  /** Queries the agent for the effects that it has observed so far. */
  readonly seen: <Seen>(schema: z.ZodType<Seen>) => Promise<Seen>;
  /** Ends the fault and returns all effects that the agent observed. */
  readonly release: <Seen>(schema: z.ZodType<Seen>) => Promise<Seen>;
}

/**
 * Injects a fault into a pod through the fault agent on the pod's node.
 *
 * @throws Error if the fault cannot be injected
 */
export type HitByAgent = (pod: Pod, fault: AgentFault) => Promise<AgentHit>;

/** Returns a function that injects faults through the run's agents. The function throws if the run has no agents. */
export function agentsOf({ memberAgents: place }: Pick<RunSpec, "memberAgents">, token: string): HitByAgent {
  const directory = place && new AgentDirectory(place, token);
  return async ({ name, uid, node }, fault) => {
    if (directory === undefined) throw new Error("no agent of this run can reach it");
    if (node === undefined) throw new Error(`${name} has no node`);
    const agent = await directory.connect(node, true);
    const ask = async <Seen>(request: object, schema: z.ZodType<Seen>) =>
      z.object({ seen: schema }).parse(await agent.ask(request)).seen;
    try {
      await ask({ hit: { uid, fault } }, z.unknown());
    } catch (error) {
      agent.close();
      throw error;
    }
    return {
      seen: (schema) => ask({ seen: true }, schema),
      release: (schema) => ask({ release: true }, schema).finally(() => agent.close()),
    };
  };
}
