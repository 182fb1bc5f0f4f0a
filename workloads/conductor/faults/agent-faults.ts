import { z } from "zod";
import type { PlannedMemberFault, RunSpec } from "../../../schema/run/spec.ts";
import { AgentDirectory } from "../network/agent-directory.ts";
import type { Pod } from "../pod.ts";

/** A fault as an agent takes it; nodes/fault-agent/README.md has the protocol. */
export type AgentFault =
  | "power"
  | "memory"
  | "sync"
  | { readonly clock: NonNullable<PlannedMemberFault["clock"]> }
  | { readonly disk: NonNullable<PlannedMemberFault["disk"]> };

/** A fault that the agent of a node holds on one member, for as long as the connection lasts. */
export interface AgentHit {
  /** Asks the agent for the effects seen up to now. */
  readonly seen: <Seen>(schema: z.ZodType<Seen>) => Promise<Seen>;
  /** Ends it, and tells what the agent has seen of it in all. */
  readonly release: <Seen>(schema: z.ZodType<Seen>) => Promise<Seen>;
}

/**
 * Has the agent of a pod's node give it a fault.
 *
 * @throws Error saying why the pod has none
 */
export type HitByAgent = (pod: Pod, fault: AgentFault) => Promise<AgentHit>;

/** The way to the agents of a run, which is refused where it has none. */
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
