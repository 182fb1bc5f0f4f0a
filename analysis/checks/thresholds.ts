/**
 * The bounds of all checks. A check *fails* a run only on a measured consequence: load that was not offered,
 * latency the driver made itself, evidence that is missing. Signs that often go with trouble, such as CPU throttling,
 * *warn*: a shared two-core machine that runs cluster and driver shows them in perfectly good runs.
 */
export const thresholds = {
  /** Share of the planned load that must be offered, and of the offered load sent: 1 % is below what a rate shows. */
  minOfferedShare: 0.99,
  /** Poisson arrival: the count itself varies by its square root; five of these is one false alarm in a million. */
  poissonSigmas: 5,
  /** Delay in sending up to this is not looked at; Node paces in steps of 1 ms, a busy machine in slices of several. */
  latenessMs: 10,
  /** The driver's own delay may be this share of a percentile; beyond it the number is more its than the network's. */
  maxOwnShare: 0.5,
  /** Event loop delay at p99: answers wait this long to be noticed. */
  eventLoopDelayMs: 20,
  /** Share of the measure phase the driver stood throttled by its CPU limit. */
  maxThrottledShare: 0.05,
  /**
   * A second in which CPU was short: the driver's event loop was busy, the driver waited for a CPU or was held up by its
   * limit, the node's CPUs were in use, or its hypervisor kept this share of what was wanted.
   */
  maxLoopBusy: 0.9,
  maxCpuWait: 0.25,
  maxThrottled: 0.25,
  maxNodeBusy: 0.97,
  maxNodeStolen: 0.15,
  /** An objective is missed because of the machine when this share of what counts against it came in such seconds. */
  minStarvedShare: 0.5,
  /** Share of its CPU limit a driver may use, and of the operations it may have in flight, before it is near its end. */
  maxCpuShare: 0.9,
  maxInFlightShare: 0.8,
  /** The clock offset is known to half the round trip; 5 ms is noticed, 100 ms moves fault marks visibly. */
  clockRoundTripWarnMs: 5,
  clockRoundTripMs: 100,
  /** A clock that moved by more than this during the run, or by this share of a failover bound, moved what is judged. */
  clockMovedMs: 50,
  clockShareOfBound: 0.1,
  /** Rounding between the clocks and documents of one worker. */
  clockSlackMs: 1,
  /** A worker's phases may differ from the plan by this much. */
  phaseSlackMs: 250,
  /** Answers may come this long after the last time-out; a later one is a clock that jumped. */
  lateAnswerSlackMs: 10_000,
  /** A fault may act this long after its time. */
  faultDelayMs: 1_000,
  /** A paused member may answer again this long after it was to. */
  pauseOverrunMs: 1_000,
  /** A member may be kept down this much longer than requested, because its pod has to be replaced first. */
  downtimeOverrunMs: 5_000,
  /** Recomputing p99 from events must give the histogram's within its resolution. */
  histogramResolution: 1 / 1024,
} as const;
