import { messageOf } from "../../../schema/errors.ts";
import { addObservation, type FaultContext, type FaultHandler, type MutableEvidence } from "./context.ts";

/**
 * Disconnects members from their neighbors and connects them to other peers, using the system's connector. The fault is
 * verified when the members are connected to their new neighbors.
 */
export const rewireFault: FaultHandler = {
  act: async (context, evidence) => {
    // Rewire sequentially, because each member picks its new position at random.
    for (const member of evidence.members) await rewireMember(context, evidence, member);
  },
  follow: async () => undefined, // The fault is complete as soon as `act` returns.
  hit: ({ readyAtMs }) => readyAtMs !== null,
  unverifiedReason: "the members were not seen with other neighbours",
};

async function rewireMember(
  context: FaultContext,
  evidence: MutableEvidence,
  member: MutableEvidence["members"][number],
): Promise<void> {
  const endpoint = context.spec.endpoints.find(({ pod }) => pod === member.pod);
  if (endpoint === undefined || context.rewire === undefined) {
    throw new Error(`members of ${context.spec.system} cannot be given other neighbours`);
  }
  member.goneAtMs = context.now();
  try {
    const neighbours = await context.rewire(endpoint, context.over);
    member.readyAtMs = context.now();
    addObservation(evidence, context, `${member.pod} is connected to ${neighbours.join(", ")}`);
  } catch (error) {
    evidence.reason = messageOf(error);
    addObservation(evidence, context, `${member.pod} has no other neighbours: ${evidence.reason}`);
  }
  await context.save(evidence);
}
