import { raiseInotifyLimit } from "../../schema/logs/inotify.ts";

const driverOverloadFix = "Lower the rate, add workers (workload.workers), or use nodes with more free CPU.";

/**
 * The title of each validity check, and the suggested fixes for its findings. docs/reference/invalid.md explains when each one
 * applies.
 */
export const reasons = {
  results: {
    title: "Are all result files present and intact?",
    collect: "Run the experiment again.",
    separate: "The folder has files of several runs. Run the experiment again, and copy no files between run folders.",
  },
  connector: {
    title: "Did the connector program work throughout the run?",
    conform: "`orrery conformance <experiment>` tests it without load.",
    relieve:
      "Raise network.connector.cpuLimit, add workers (workload.workers) or lower the rate, and let no call block the others.",
  },
  workers: {
    title: "Did every worker take part from start to end?",
    makeRoom: "Free enough cluster capacity for all workers, or lower workload.workers.",
    again: "Find the worker with `orrery pods`, read its log with `orrery pods <pod>`, then run again.",
  },
  "cluster-outage": {
    title: "Did the cluster's DNS and API server work throughout the run?",
    again: "Run again once the cluster is healthy. `outages` in conductor.json has the errors.",
    distorted: "The outage may have distorted the measurements, so do not use this run as a baseline.",
  },
  members: {
    title: "Was the network free of outside changes?",
    alone: "Deploy nothing, delete no pods and drain no nodes while the experiment runs; then run again.",
    node: "Repair the node or cordon it, then run again.",
    schedule:
      "Uncordon the node, free capacity on it, or tolerate its taint in placement.tolerations. A member with a local volume can only return to the same node.",
    spread:
      "Add nodes, or admit more of them with placement.tolerations or network.nodeSelectorTerms; then destroy and deploy the network again.",
    nodeWatch: "Check that your credentials can list nodes, and that the API server is reachable.",
    again: "Run again once the cluster is healthy.",
    watch: "Read the conductor's log (`orrery pods conductor`), then run again.",
  },
  faults: {
    title: "Did every planned fault really happen?",
    look: "Look at the observations of the fault in conductor.json, then run again.",
    request: "Correct the request of the action or its `ok`, raise its `timeout`, or send it to members that are up.",
    crashPoint: "Choose a `call` and a `file` among the operations seen, lower `nth`, or raise `within`.",
    image: "Correct the image, the command or the settings of the upgrade, so that the new version can start.",
    plannedRollout: "Measure longer, or start it earlier. If it waits for a pod, read the log of that pod.",
    rollout: "Start the upgrade earlier or measure longer. If a member is not ready, read its log.",
    upgradeHeight:
      "Choose a height that a new network reaches early in the measure phase, and check that the old version gives the signal in `switch` there.",
    heightAtStart:
      "Count from the start of the measure phase with `at: {blocks: N}`, or choose a greater height. If no height could be read, check that the members serve their head.",
    event:
      "Check that the other fault can cause this event. If the event only needs more time, increase `by` or `for`, and measure longer.",
    heightNotReached:
      "Choose an earlier block, a later `by` or a longer measure phase, or find out why the chain stopped.",
    heightLate: "Use a longer block time, or nodes with more free CPU for the conductor and the API server.",
    collided: "Leave more time or blocks between the two faults, or let them hit different members.",
    overran: "Give the members more CPU, or accept that the fault lasted longer than you asked for.",
    backOff:
      "Kubernetes waits at least 10 s before a container's second restart, and twice as long before each further one. Hit another member, kill the whole pod, or accept the longer downtime.",
    late: "Use nodes with more free CPU for the conductor and the API server.",
    noLinks: "If the fault found no link to act on, name other links, or deploy more members.",
  },
  links: {
    title: "Did the links behave as configured, with no other link affected?",
    agents: "Read network.problems in conductor.json and the fault agents' logs, then run again.",
    quieter:
      "Run it again with less other work on the machine: the fault agent delays packets, and needs a free CPU to release them on time.",
    longer: "Let the fault last longer or make it stronger; a few seconds give each link about a hundred probes.",
    relays: "Put the group on a side of the partition, or set `relays: false` if it carries no traffic between pods.",
    restarted: "Check whether the conductor restarted during the run, then run again.",
    restore: "Check that the fault agents are running, or redeploy the network before the next run.",
  },
  "driver-saturated": {
    title: "Did the driver keep up with the configured load?",
    relieve: driverOverloadFix,
    tooSlow: `The network answers too slowly for this rate and timeout. ${driverOverloadFix}`,
  },
  "driver-busy": {
    title: "Was the driver far from its limits?",
    relieve: driverOverloadFix,
  },
  "machine-starved": {
    title: "Did the drivers and the network have enough CPU while objectives were missed?",
    quieter:
      "Run it again with less other work on the machine, on a machine with more CPU, or at a lower rate (workload.arrival.rate).",
  },
  "own-metrics": {
    title: "Are the system-specific metrics as expected?",
    logs: "See the workers' logs for details; `docs/reference/fields/<system>.md` explains `workload.parameters`.",
    define:
      "If you wrote the connector, give the metric the same name there and in `metrics` of the system's definition.",
  },
  clock: {
    title: "Do the clocks agree?",
    nearer:
      "Run the experiment on less busy nodes that are close to each other; network.nodeSelectorTerms selects the nodes for all pods.",
    unanswered: "Check the worker's log for why the conductor did not answer after the measure phase.",
    steady:
      "Check that a time service (chrony, systemd-timesyncd) slews the clocks of all nodes and nothing else sets them, that no machine sleeps, and that the conductor was not restarted; then run again.",
    again: "Run again; the worker did not follow the shared clock.",
    jumped: "A clock jumped during the run: check that nothing sets the node's time, then run again.",
  },
  "events-disagree": {
    title: "The driver counts operations in three ways. Do they agree?",
    report: "The driver miscounted or lost events: report it with the run folder, and do not use this run.",
  },
  "nothing-judged": {
    title: "Did every objective have data to judge?",
    more: "Give the operations it judges more weight (workload.operations), measure longer, or drop the objective.",
  },
  "too-few-operations": {
    title: "Were there enough operations for the objectives?",
    serve: "Check that the network serves requests, and measure longer.",
    more: "Measure longer (workload.phases.measure), raise the rate or the operation's weight, or judge a lower percentile.",
  },
  "failover-unclear": {
    title: "Could an outage be distinguished from noise?",
    later: "Start the fault later, or raise the rate of writes.",
    faster: "Raise the rate of writes.",
    quieter: "Run on a less busy machine, or lower the rate, so that latency before the fault is steadier.",
    earlier: "Start the fault earlier, or measure longer (workload.phases.measure).",
  },
  expressions: {
    title: "Did Prometheus have values for the expressions that are judged?",
    names:
      "Look up the names of the members' metrics with `orrery open prometheus`. A range such as [30s] needs two samples, one every 5 s.",
    absent:
      "If the metric is absent by design, give the expression a default, such as `sum(failed_total) or vector(0)`.",
    undefined:
      "If NaN is expected, as for a quantile without observations, filter it out: `(<expression>) >= 0`. Otherwise use a longer range.",
    someMembers:
      'If only some members have the metric, select them with a matcher such as `{pod="kv-0"}`, or filter the expression: `(<expression>) >= 0`.',
    late: "If the metric or its rate only exists after some load, lengthen workload.phases.warmup.",
    newCounter: "Judge the counter itself instead of its rate, or have the program export it as 0 from the start.",
    edge: "Make the phase or stage 5 s longer, so that the change is inside it, and run again.",
    members: "Check that each member answers on network.metrics with status 200 within 4 s, also under load.",
    prometheus: "Read the log of the Prometheus pod, then run again.",
  },
  "log-lines": {
    title: "Were the logs complete for the log objectives?",
    fewer: "Reduce the members' log output, or read the conductor's log; then run again.",
    inotify: `Use fewer slots, or raise the inotify limit on the machines of the nodes: \`${raiseInotifyLimit}\`.`,
    simpler:
      "Write the pattern without look-arounds and back-references, so that it runs in linear time, or start it with ^.",
  },
  "hidden-restarts": { title: "Could a program crash without its container exiting?" },
  "warm-up": {
    title: "Was the network warmed up and steady when the measure phase started?",
    begin: "Warm up for some seconds (workload.phases.warmup).",
    longer: "Lengthen workload.phases.warmup.",
  },
  "noise-floor": {
    title: "Do the objectives leave a margin for random variation?",
    longer:
      "Measure longer (workload.phases.measure), judge several runs with `orrery compare`, or set a less strict objective.",
    quieter: "Use a machine with less other work, or set a less strict objective.",
  },
} as const;
