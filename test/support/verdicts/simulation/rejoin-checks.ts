/** The conductor's check, at each step of a rollout, whether the member of the previous step has rejoined. */
import type { RunSpec } from "../../../../schema/run/spec.ts";
import { faultsOf, isGradual, type Member, type Outage } from "../timeline.ts";
import { endpointOf } from "./transport.ts";
import type { Program, World } from "./world.ts";

/** The conductor sees a step this much after Kubernetes has taken it. */
const pollMs = 50;
const maxLagBlocks = 2;

/** The signs that the members of some steps had not rejoined. */
export type RejoinChecks = ReadonlyMap<Outage, { nextPod: string; sign: string }>;

/** Schedules the checks, and returns a map that receives their findings. */
export function scheduleRejoinChecks(world: World, program: Program, spec: RunSpec): RejoinChecks {
  const found = new Map<Outage, { nextPod: string; sign: string }>();
  for (const steps of faultsOf(world.timeline.outages.filter(isGradual)))
    for (const [index, step] of steps.entries()) {
      const next = steps[index + 1];
      const [member] = step.members;
      const [stopped] = next?.members ?? [];
      if (next === undefined || member === undefined || stopped === undefined) continue;
      world.at(next.fromMs + pollMs, async () => {
        const sign = await (spec.chain === undefined
          ? leaderSign(world, program, spec, member, stopped)
          : heightSign(program, spec, member));
        if (sign !== undefined) found.set(step, { nextPod: stopped.pod, sign });
      });
    }
  return found;
}

async function heightSign({ queries }: Program, spec: RunSpec, { pod }: Member): Promise<string | undefined> {
  const reader = queries.blocks?.(spec.parameters);
  const heads = await Promise.all(spec.endpoints.map((endpoint) => reader?.head(endpoint).catch(() => undefined)));
  const height = heads[spec.endpoints.findIndex((endpoint) => endpoint.pod === pod)];
  const highest = Math.max(...heads.flatMap((head) => head ?? []));
  if (height === undefined) return highest >= 0 ? "reported no height yet" : undefined;
  return height < highest - maxLagBlocks ? `was still at height ${height} of ${highest}` : undefined;
}

async function leaderSign({ timeline }: World, { queries }: Program, spec: RunSpec, member: Member, stopped: Member) {
  const { design, members } = timeline;
  if (design.kind !== "store" || !design.reportsLeader) return undefined;
  const running = members.filter((one) => one !== stopped);
  const roles = await Promise.all(running.map((one) => queries.role(endpointOf(one), spec.endpoints, spec.parameters)));
  const informed = running.filter((_, index) => roles[index]?.leader);
  return informed.length > 0 && !informed.includes(member) ? "did not know the leader yet" : undefined;
}
