const relieveDriver = "Lower the rate, add workers (workload.workers), or use nodes with more free CPU.";

/** The question of each check about a run, and the remedies for its findings. docs/invalid.md says when each one applies. */
export const reasons = {
  results: {
    title: "Are all results there and whole?",
    collect: "Run the experiment again.",
    separate: "The folder has files of several runs. Run the experiment again, and copy no files between run folders.",
  },
  workers: {
    title: "Did every worker take part from start to end?",
    makeRoom: "Give the cluster room for all workers, or ask for fewer in workload.workers.",
    again:
      "See what became of the worker with `kubectl get pods` and `kubectl logs` in the namespace `orrery-<experiment>`, then run again.",
  },
  members: {
    title: "Was the network left alone?",
    alone: "Deploy nothing, delete no pods and drain no nodes while the experiment runs; then run again.",
    watch: "Read what the conductor logged (`kubectl logs deployment/conductor`), then run again.",
  },
  faults: {
    title: "Did every planned fault really happen?",
    look: "Look at the observations of the fault in conductor.json, then run again.",
    overran: "Give the members more CPU, or accept that the fault lasted longer than you asked for.",
    late: "Use nodes with more free CPU for the conductor and the API server.",
    noLinks: "If the fault found no link to act on, name other links, or deploy more members.",
    measureLonger: "Measure longer after the fault, or see why the pod does not come back.",
  },
  links: {
    title: "Did the links behave as asked for, and no others?",
    agents: "Read network.problems in conductor.json and what the fault agents logged, then run again.",
    quieter:
      "Run it again with less other work on the machine: the fault agent delays packets, and needs a CPU at the moment to send them on.",
    longer: "Let the fault last longer or make it stronger; a few seconds give each link about a hundred probes.",
    restarted: "See whether the conductor was started again during the run, then run it once more.",
    restore: "See that the fault agents run, or deploy the network anew before the next run.",
  },
  "driver-saturated": {
    title: "Did the driver keep up with the load it was asked for?",
    relieve: relieveDriver,
    tooSlow: `The network answers too slowly for this rate and time-out. ${relieveDriver}`,
  },
  "driver-busy": {
    title: "Was the driver far from its limits?",
    relieve: relieveDriver,
  },
  "machine-starved": {
    title: "Did drivers and network get the CPU they wanted while objectives were missed?",
    quieter:
      "Run it again with less going on beside it, on a machine with more CPU, or at a lower rate (workload.arrival.rate).",
  },
  "own-metrics": {
    title: "Are the metrics that only this system has as expected?",
    logs: "The workers' logs say more; `docs/fields/<system>.md` explains `workload.parameters`.",
    define:
      "If you wrote the connector, give the metric the same name there and in `metrics` of the system's definition.",
  },
  clock: {
    title: "Do the clocks agree?",
    nearer:
      "Run the experiment on less busy nodes that are close to each other; network.nodeSelectorTerms selects those of all its pods.",
    unanswered: "See in the worker's log why the conductor did not answer after the measure phase.",
    steady:
      "See that a time service (chrony, systemd-timesyncd) slews the clocks of all nodes and nothing else sets them, that no machine sleeps, and that the conductor was not restarted; then run again.",
    again: "Run again; the worker did not follow the shared clock.",
    jumped: "A clock jumped during the run: see that nothing sets the time of the node, then run again.",
  },
  "events-disagree": {
    title: "The driver counts operations in three ways. Do they agree?",
    report: "The driver miscounted or lost events: report it with the run folder, and do not use this run.",
  },
  "nothing-judged": {
    title: "Was there something to judge for every objective?",
    more: "Give the operations it judges more weight (workload.operations), measure longer, or drop the objective.",
  },
  "too-few-operations": {
    title: "Were there enough operations for what is judged?",
    serve: "See that the network serves, and measure longer.",
    more: "Measure longer (workload.phases.measure), raise the rate or the operation's weight, or judge a lower percentile.",
  },
  "failover-unclear": {
    title: "Could an outage be told from noise?",
    later: "Start the fault later, or raise the rate of writes.",
    faster: "Raise the rate of writes.",
    quieter: "Run on a less busy machine, or lower the rate, so that latency before the fault is steadier.",
    earlier: "Start the fault earlier, or measure longer (workload.phases.measure).",
  },
  expressions: {
    title: "Did Prometheus have values for the expressions that are judged?",
    names:
      "See which names the members' metrics have, with `orrery open prometheus`. A range such as [30s] needs two samples, one every 5 s.",
    absent:
      "If the metric is absent by design, give the expression a default, such as `sum(failed_total) or vector(0)`.",
    undefined:
      "If NaN is expected, as for a quantile without observations, filter it out: `(<expression>) >= 0`. Otherwise use a longer range.",
    late: "If the metric or its rate only exists after some load, lengthen workload.phases.warmup.",
    newCounter: "Judge the counter itself instead of its rate, or have the program export it as 0 from the start.",
    edge: "Make the phase or stage 5 s longer, so that the change is inside it, and run again.",
    members: "Check that each member answers on network.metrics with status 200 within 4 s, also under load.",
    prometheus: "See what the pod of Prometheus logged, then run again.",
  },
  "log-lines": {
    title: "Were the members' lines kept that objectives count?",
    fewer: "Have members write less, or see what the conductor logged; then run again.",
    simpler:
      "Write the pattern without look-arounds and back-references, so that it runs in linear time, or start it with ^.",
  },
  "hidden-restarts": { title: "Could a program crash without its container ending?" },
  "warm-up": {
    title: "Was the network warmed up, and settled when measuring began?",
    begin: "Warm up for some seconds (workload.phases.warmup).",
    longer: "Lengthen workload.phases.warmup.",
  },
  "noise-floor": {
    title: "Do the objectives leave room for what varies by chance?",
    longer:
      "Measure longer (workload.phases.measure), judge several runs with `orrery compare`, or set a less strict objective.",
    quieter: "Use a machine with less other work, or set a less strict objective.",
  },
} as const;
