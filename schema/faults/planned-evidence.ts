/** The evidence on stops, evictions and rolling restarts. */
import { z } from "zod";

/** The evidence that a planned restart has for each member, in addition to that of a crash. */
export const plannedMemberEvidence = {
  /** The main process of each container just before the operation. Absent if the processes could not be listed. */
  programs: z
    .array(
      z.strictObject({
        container: z.string(),
        name: z.string(),
        /** False if the process neither catches SIGTERM nor waits for it. */
        handlesSigterm: z.boolean(),
        /** The name of a process that the main process has started. */
        child: z.string().optional(),
      }),
    )
    .optional(),
  /** The last reason that the API server gave for refusing the member's eviction. */
  refusal: z.string().optional(),
  /** The sign that the member had not rejoined the network when its readiness let Kubernetes stop the next member. */
  notRejoined: z.strictObject({ nextPod: z.string(), sign: z.string() }).optional(),
};

/** The evidence on an operation that Kubernetes carries out one member at a time. */
export const gradualEvidence = {
  /** The revisions of the pod templates that a rolling restart has created. */
  revisions: z.array(z.string()).optional(),
  /**
   * Present while the operation can take no step. `unreadyPod` is the pod that it waits for. Without that field, the
   * conductor has given up: a step of a chart upgrade has failed, or an eviction was refused although every pod was ready.
   */
  blocked: z.strictObject({ sinceMs: z.number(), unreadyPod: z.string().optional() }).optional(),
  /** The progress of a chart upgrade. */
  chart: z
    .strictObject({
      steps: z.int(),
      doneSteps: z.int(),
      failure: z.string().optional(),
      /** The keys of Secrets that an upgrade with unchanged values has changed, as `<Secret>/<key>`. Absent for other upgrades. */
      regenerated: z.array(z.string()).optional(),
    })
    .optional(),
};
