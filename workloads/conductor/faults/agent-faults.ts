import { z } from "zod";
import type { CrashPoint } from "../../../schema/faults/crash-points.ts";
import type { PlannedMemberFault, RunSpec } from "../../../schema/run/spec.ts";
import { AgentDirectory } from "../network/agent-directory.ts";
import type { Pod } from "../pod.ts";

/** A fault in the format that a fault agent accepts. See nodes/fault-agent/README.md for the protocol. */
export type AgentFault =
  | "power"
  | "memory"
  | "sync"
  | { readonly clock: NonNullable<PlannedMemberFault["clock"]> }
  | { readonly disk: NonNullable<PlannedMemberFault["disk"]> }
  | {
      readonly disk: {
        readonly crashPoint: Omit<CrashPoint, "within">;
        readonly starting: readonly string[] | undefined;
      };
    };

/** A fault that a node's agent keeps active on one member for as long as the connection stays open. */
export interface ActiveAgentFault {
  /** Queries the agent for the effects that it has observed so far. */
  readonly seen: <Effects>(schema: z.ZodType<Effects>) => Promise<Effects>;
  /** Ends the fault and returns all effects that the agent observed. */
  readonly release: <Effects>(schema: z.ZodType<Effects>) => Promise<Effects>;
}

/**
 * Injects a fault into a pod through the fault agent on the pod's node. If the pod is narrowed to one container, the
 * fault hits only that container.
 *
 * @param isStarting True if the pod has no processes yet
 * @throws Error if the fault cannot be injected
 */
export type AgentFaultInjector = (pod: Pod, fault: AgentFault, isStarting?: boolean) => Promise<ActiveAgentFault>;

/** Returns a function that injects faults through the run's agents. The function throws if the run has no agents. */
export function createAgentFaultInjector(
  { memberAgents: service }: Pick<RunSpec, "memberAgents">,
  token: string,
): AgentFaultInjector {
  const directory = service && new AgentDirectory(service, token);
  return async ({ name, uid, node, selected }, fault, isStarting) => {
    if (directory === undefined) throw new Error("no agent of this run can reach it");
    if (node === undefined) throw new Error(`${name} has no node`);
    const agent = await directory.connect(node, true);
    const ask = async <Effects>(request: object, schema: z.ZodType<Effects>) =>
      z.object({ seen: schema }).parse(await agent.request(request)).seen;
    try {
      await ask({ hit: { uid, container: selected?.name, isStarting, fault } }, z.unknown());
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
