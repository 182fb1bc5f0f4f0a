<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="orrery released-kv 20270104-160354" tests="31" failures="0" errors="0" skipped="9" time="12">
<testsuite name="released-kv validity" tests="24" failures="0" errors="0" skipped="9" time="12" timestamp="2027-01-04T16:04:00">
<properties>
<property name="conclusion" value="6 properties held and 1 objective was met."/>
<property name="run" value="20270104-160354"/>
<property name="verdict" value="pass"/>
<property name="system" value="kv"/>
<property name="target" value="local"/>
</properties>
<testcase name="results: Are all result files present and intact?" classname="released-kv validity" time="0"><system-out>The run specification, and the result files of 1 driver and of the conductor that coordinates them, are intact.</system-out></testcase>
<testcase name="workers: Did every worker take part from start to end?" classname="released-kv validity" time="0"><system-out>1 worker joined in time and delivered results.</system-out></testcase>
<testcase name="members: Was the network free of outside changes?" classname="released-kv validity" time="0"><system-out>3 pods of the network; none was deleted or replaced from outside the experiment.</system-out></testcase>
<testcase name="faults: Did every planned fault really happen?" classname="released-kv validity" time="0"><skipped message="Not applicable to this run."/></testcase>
<testcase name="links: Did the links behave as configured, with no other link affected?" classname="released-kv validity" time="0"><skipped message="Not applicable to this run."/></testcase>
<testcase name="driver-saturated: Did the driver keep up with the configured load?" classname="released-kv validity" time="0"><system-out>100 % of 500 operations due were sent, 99 % of them within 2.25 ms of their due time.</system-out></testcase>
<testcase name="driver-busy: Was the driver far from its limits?" classname="released-kv validity" time="0"><system-out>Event loop delay 2.63 ms at p99; CPU used 425 ms, throttled 0 ms of 10 s.</system-out></testcase>
<testcase name="machine-starved: Did the drivers and the network have enough CPU while objectives were missed?" classname="released-kv validity" time="0"><system-out>The machine lacked CPU for 20 % of the measure phase, and no objective was missed.</system-out></testcase>
<testcase name="own-metrics: Are the system-specific metrics as expected?" classname="released-kv validity" time="0"><skipped message="Not applicable to this run."/></testcase>
<testcase name="clock: Do the clocks agree?" classname="released-kv validity" time="0"><system-out>Every worker&#39;s clock offset is known to within 0.42 ms and drifted by at most 0.09 ms in the run.</system-out></testcase>
<testcase name="events-disagree: The driver counts operations in three ways. Do they agree?" classname="released-kv validity" time="0"><system-out>600 events agree with the counters and the histograms.</system-out></testcase>
<testcase name="nothing-judged: Did every objective have data to judge?" classname="released-kv validity" time="0"><system-out>The run has data for 1 metric with objectives.</system-out></testcase>
<testcase name="expressions: Did Prometheus have values for the expressions that are judged?" classname="released-kv validity" time="0"><skipped message="Not applicable to this run."/></testcase>
<testcase name="log-lines: Were the logs complete for the log objectives?" classname="released-kv validity" time="0"><skipped message="Not applicable to this run."/></testcase>
<testcase name="hidden-restarts: Could a program crash without its container exiting?" classname="released-kv validity" time="0"><skipped message="Not applicable to this run."/></testcase>
<testcase name="too-few-operations: Were there enough operations for the objectives?" classname="released-kv validity" time="0"><system-out>500 operations were measured, enough for every percentile judged.</system-out></testcase>
<testcase name="failover-unclear: Could an outage be distinguished from noise?" classname="released-kv validity" time="0"><skipped message="Not applicable to this run."/></testcase>
<testcase name="warm-up: Was the network warmed up and steady when the measure phase started?" classname="released-kv validity" time="0"><system-out>100 operations were answered in 2 s of warm-up; latency was steady from the start of the 10 s examined.</system-out></testcase>
<testcase name="noise-floor: Do the objectives leave a margin for random variation?" classname="released-kv validity" time="0"><system-out>Random variation (95 %): put.latency.p50 ±0.18 ms, put.latency.p90 ±1.5 ms, get.latency.p50 ±0.09 ms, get.latency.p90 ±0.44 ms, get.latency.p95 ±0.51 ms. On idle drivers, the p99 timer delay was 2.01 ms.</system-out></testcase>
<testcase name="chain: Were enough blocks and transactions read to judge the chain?" classname="released-kv validity" time="0"><skipped message="Not applicable to this run."/></testcase>
<testcase name="durability-unread: Were enough acknowledged writes read back to detect a loss?" classname="released-kv validity" time="0"><system-out>Of 150 acknowledged writes, 120 were read back; enough to detect a loss of 21 % or more.</system-out></testcase>
<testcase name="history-unchecked: Could the history of every key be checked for linearizability?" classname="released-kv validity" time="0"><system-out>536 operations on 100 keys were checked.</system-out></testcase>
<testcase name="replication: Was every acknowledged write tracked to every member?" classname="released-kv validity" time="0"><skipped message="Not applicable to this run."/></testcase>
<testcase name="service-recovery: Did the run last long enough to show whether the network recovered?" classname="released-kv validity" time="0"><system-out>The end of the run was compared with its start.</system-out></testcase>
</testsuite>
<testsuite name="released-kv objectives" tests="1" failures="0" errors="0" skipped="0" time="12" timestamp="2027-01-04T16:04:00">
<properties>
<property name="conclusion" value="6 properties held and 1 objective was met."/>
<property name="run" value="20270104-160354"/>
<property name="verdict" value="pass"/>
<property name="system" value="kv"/>
<property name="target" value="local"/>
</properties>
<testcase name="lost_writes at most 0" classname="released-kv objectives" time="0"><system-out>measured 0</system-out></testcase>
</testsuite>
<testsuite name="released-kv properties" tests="6" failures="0" errors="0" skipped="0" time="12" timestamp="2027-01-04T16:04:00">
<properties>
<property name="conclusion" value="6 properties held and 1 objective was met."/>
<property name="run" value="20270104-160354"/>
<property name="verdict" value="pass"/>
<property name="system" value="kv"/>
<property name="target" value="local"/>
</properties>
<testcase name="durability: Acknowledged writes are kept" classname="released-kv properties" time="0"><system-out>held: 120 of 150 acknowledged writes were read back, enough to detect a loss of 21 % or more</system-out></testcase>
<testcase name="convergence: No member lacks writes that others have" classname="released-kv properties" time="0"><system-out>held: 120 keys were compared at 3 members</system-out></testcase>
<testcase name="linearizability: Reads and writes are linearizable" classname="released-kv properties" time="0"><system-out>held: 536 operations on 100 keys were checked</system-out></testcase>
<testcase name="service: Operations succeed at the end as they did at the start" classname="released-kv properties" time="0"><system-out>held: 300 of the last 300 succeeded (get, put at 3 pods)</system-out></testcase>
<testcase name="readiness: Every container is ready at the end" classname="released-kv properties" time="0"><system-out>held: 3 containers in 3 pods</system-out></testcase>
<testcase name="leadership: Members agree on a leader at the end" classname="released-kv properties" time="0"><system-out>held: 3 members named kv-2</system-out></testcase>
</testsuite>
</testsuites>
