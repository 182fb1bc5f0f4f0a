<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="orrery released-quorum 20270104-160527" tests="33" failures="0" errors="0" skipped="10" time="12">
<testsuite name="released-quorum validity" tests="24" failures="0" errors="0" skipped="10" time="12" timestamp="2027-01-04T16:05:35">
<properties>
<property name="conclusion" value="9 properties held."/>
<property name="run" value="20270104-160527"/>
<property name="verdict" value="pass"/>
<property name="system" value="quorum"/>
<property name="target" value="local"/>
</properties>
<testcase name="results: Are all result files present and intact?" classname="released-quorum validity" time="0"><system-out>The run specification, and the result files of 1 driver and of the conductor that coordinates them, are intact.</system-out></testcase>
<testcase name="workers: Did every worker take part from start to end?" classname="released-quorum validity" time="0"><system-out>1 worker joined in time and delivered results.</system-out></testcase>
<testcase name="members: Was the network free of outside changes?" classname="released-quorum validity" time="0"><system-out>4 pods of the network; none was deleted or replaced from outside the experiment.</system-out></testcase>
<testcase name="faults: Did every planned fault really happen?" classname="released-quorum validity" time="0"><skipped message="Not applicable to this run."/></testcase>
<testcase name="links: Did the links behave as configured, with no other link affected?" classname="released-quorum validity" time="0"><skipped message="Not applicable to this run."/></testcase>
<testcase name="driver-saturated: Did the driver keep up with the configured load?" classname="released-quorum validity" time="0"><system-out>100 % of 50 operations due were sent, 99 % of them within 5.24 ms of their due time.</system-out></testcase>
<testcase name="driver-busy: Was the driver far from its limits?" classname="released-quorum validity" time="0"><system-out>Event loop delay 4.16 ms at p99; CPU used 393 ms, throttled 0 ms of 10 s.</system-out></testcase>
<testcase name="machine-starved: Did the drivers and the network have enough CPU while objectives were missed?" classname="released-quorum validity" time="0"><system-out>The machine lacked CPU for 90 % of the measure phase, and no objective was missed.</system-out></testcase>
<testcase name="own-metrics: Are the system-specific metrics as expected?" classname="released-quorum validity" time="0"><skipped message="Not applicable to this run."/></testcase>
<testcase name="clock: Do the clocks agree?" classname="released-quorum validity" time="0"><system-out>Every worker&#39;s clock offset is known to within 0.66 ms and drifted by at most 0.28 ms in the run.</system-out></testcase>
<testcase name="events-disagree: The driver counts operations in three ways. Do they agree?" classname="released-quorum validity" time="0"><system-out>60 events agree with the counters and the histograms.</system-out></testcase>
<testcase name="nothing-judged: Did every objective have data to judge?" classname="released-quorum validity" time="0"><skipped message="Not applicable to this run."/></testcase>
<testcase name="expressions: Did Prometheus have values for the expressions that are judged?" classname="released-quorum validity" time="0"><skipped message="Not applicable to this run."/></testcase>
<testcase name="log-lines: Were the logs complete for the log objectives?" classname="released-quorum validity" time="0"><skipped message="Not applicable to this run."/></testcase>
<testcase name="hidden-restarts: Could a program crash without its container exiting?" classname="released-quorum validity" time="0"><skipped message="Not applicable to this run."/></testcase>
<testcase name="too-few-operations: Were there enough operations for the objectives?" classname="released-quorum validity" time="0"><system-out>50 operations were measured, enough for every percentile judged.</system-out></testcase>
<testcase name="failover-unclear: Could an outage be distinguished from noise?" classname="released-quorum validity" time="0"><skipped message="Not applicable to this run."/></testcase>
<testcase name="warm-up: Was the network warmed up and steady when the measure phase started?" classname="released-quorum validity" time="0"><system-out>10 operations were answered in 2 s of warm-up; too few operations came before the first fault to say whether latency had settled.</system-out></testcase>
<testcase name="noise-floor: Do the objectives leave a margin for random variation?" classname="released-quorum validity" time="0"><system-out>Before the load began, a driver&#39;s p99 timer delay was 35.9 ms: the machine was busy.</system-out></testcase>
<testcase name="chain: Were enough blocks and transactions read to judge the chain?" classname="released-quorum validity" time="0"><system-out>38 final heights were compared at 3 members.</system-out></testcase>
<testcase name="durability-unread: Were enough acknowledged writes read back to detect a loss?" classname="released-quorum validity" time="0"><system-out>Of 0 acknowledged writes, none was read back.</system-out></testcase>
<testcase name="history-unchecked: Could the history of every key be checked for linearizability?" classname="released-quorum validity" time="0"><skipped message="Not applicable to this run."/></testcase>
<testcase name="replication: Was every acknowledged write tracked to every member?" classname="released-quorum validity" time="0"><skipped message="Not applicable to this run."/></testcase>
<testcase name="service-recovery: Did the run last long enough to show whether the network recovered?" classname="released-quorum validity" time="0"><system-out>The end of the run was compared with its start.</system-out></testcase>
</testsuite>
<testsuite name="released-quorum objectives" tests="0" failures="0" errors="0" skipped="0" time="12" timestamp="2027-01-04T16:05:35">
<properties>
<property name="conclusion" value="9 properties held."/>
<property name="run" value="20270104-160527"/>
<property name="verdict" value="pass"/>
<property name="system" value="quorum"/>
<property name="target" value="local"/>
</properties>
</testsuite>
<testsuite name="released-quorum properties" tests="9" failures="0" errors="0" skipped="0" time="12" timestamp="2027-01-04T16:05:35">
<properties>
<property name="conclusion" value="9 properties held."/>
<property name="run" value="20270104-160527"/>
<property name="verdict" value="pass"/>
<property name="system" value="quorum"/>
<property name="target" value="local"/>
</properties>
<testcase name="agreement: Members agree on final blocks" classname="released-quorum properties" time="0"><system-out>held: 38 final heights were compared at 3 members</system-out></testcase>
<testcase name="retention: Final blocks stay" classname="released-quorum properties" time="0"><system-out>held: 38 final heights did not change; 38 were read again after the load, at 3 members</system-out></testcase>
<testcase name="recovery: The chain keeps growing" classname="released-quorum properties" time="0"><system-out>held: the chain reached final height 51 at 12.3 s</system-out></testcase>
<testcase name="catch-up: Every member catches up" classname="released-quorum properties" time="0"><system-out>held: 3 members reached height 51</system-out></testcase>
<testcase name="inclusion: Acknowledged transactions are in the final chain" classname="released-quorum properties" time="0"><system-out>held: of 60 acknowledged transactions, none was lost</system-out></testcase>
<testcase name="uniqueness: No transaction is included twice" classname="released-quorum properties" time="0"><system-out>held: 60 transactions were found, each once</system-out></testcase>
<testcase name="participation: Validators take part until the end" classname="released-quorum properties" time="0"><system-out>held: 2 validators signed at the end of the load</system-out></testcase>
<testcase name="service: Operations succeed at the end as they did at the start" classname="released-quorum properties" time="0"><system-out>held: 30 of the last 30 succeeded (transfer at 3 pods); the load continued for 655 ms after the measure phase</system-out></testcase>
<testcase name="readiness: Every container is ready at the end" classname="released-quorum properties" time="0"><system-out>held: 4 containers in 4 pods</system-out></testcase>
</testsuite>
</testsuites>
