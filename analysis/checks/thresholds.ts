/**
 * The thresholds of all validity checks. A check *fails* a run only for a measured consequence, such as load that was
 * not offered, latency that the driver caused, or missing evidence. Symptoms such as CPU throttling only *warn*,
 * because they also occur in good runs on a shared two-core machine that hosts both the cluster and the driver.
 */
export const validityThresholds = {
  /**
   * The minimum ratio of offered to planned load, and of sent to offered load. A 1 % shortfall is not noticeable in a
   * rate.
   */
  minOfferedShare: 0.99,
  /**
   * The allowed deviation of the operation count with Poisson arrivals, in standard deviations. Five gives one false
   * alarm in a million.
   */
  poissonSigmas: 5,
  /**
   * Send delays up to this value are ignored. Node.js timers have a resolution of 1 ms, and a busy machine adds several
   * more.
   */
  latenessMs: 10,
  /**
   * The maximum fraction of a latency percentile that the driver may cause. Above it, the value reflects the driver
   * more than the network.
   */
  maxOwnShare: 0.5,
  /** The maximum p99 event loop delay, which is the time that a response waits before the driver processes it. */
  eventLoopDelayMs: 20,
  /** The maximum fraction of the measure phase in which the driver may be throttled by its CPU limit. */
  maxThrottledShare: 0.05,
  /**
   * A second counts as a CPU shortage if it exceeds one of these five ratios: the driver's event loop utilization, CPU
   * wait time and throttled time, and the node's CPU utilization and steal time.
   */
  maxLoopBusy: 0.9,
  maxCpuWait: 0.25,
  maxThrottled: 0.25,
  maxNodeBusy: 0.97,
  maxNodeStolen: 0.15,
  /**
   * A missed objective is attributed to the machine if at least this fraction of its failed or slow operations ran
   * during a CPU shortage.
   */
  minStarvedShare: 0.5,
  /** The fractions of its CPU limit and of its in-flight limit that a driver may use without a warning. */
  maxCpuShare: 0.9,
  maxInFlightShare: 0.8,
  /**
   * The round-trip times of the clock synchronization that cause a warning and a failure. The offset is accurate to
   * half the round trip, and 100 ms visibly shifts the fault markers.
   */
  clockRoundTripWarnMs: 5,
  clockRoundTripMs: 100,
  /**
   * The maximum clock drift during a run, as an absolute value and as a fraction of a failover bound. More drift
   * distorts the results.
   */
  clockMovedMs: 50,
  clockShareOfBound: 0.1,
  /** The tolerance for rounding errors between the timestamps and result files of one worker. */
  clockSlackMs: 1,
  /** The maximum difference between a worker's phase boundaries and the plan. */
  phaseSlackMs: 250,
  /** The maximum time between the last timeout and a response. A later response indicates a clock jump. */
  lateAnswerSlackMs: 10_000,
  /** The maximum delay of a fault after its planned time. */
  faultDelayMs: 1_000,
  /** The maximum time by which a pause may exceed its planned duration. */
  pauseOverrunMs: 1_000,
  /** The maximum time by which a downtime may exceed its planned duration. It allows for replacing the pod. */
  downtimeOverrunMs: 5_000,
  /**
   * The relative resolution of the histograms. The p99 computed from the events must match the histogram's p99 within
   * this tolerance.
   */
  histogramResolution: 1 / 1024,
} as const;
