<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="orrery released-quorum 20261230-040632" tests="30" failures="0" errors="0" skipped="11" time="12">
<testsuite name="released-quorum validity" tests="24" failures="0" errors="0" skipped="11" time="12" timestamp="2026-12-30T04:06:50">
<properties>
<property name="conclusion" value="6 properties held."/>
<property name="run" value="20261230-040632"/>
<property name="verdict" value="pass"/>
<property name="system" value="quorum"/>
<property name="target" value="local"/>
</properties>
<testcase name="results: Are all result files present and intact?" classname="released-quorum validity" time="0"><system-out>The run specification, and the result files of 1 driver and of the conductor that coordinates them, are intact.</system-out></testcase>
<testcase name="workers: Did every worker take part from start to end?" classname="released-quorum validity" time="0"><system-out>1 worker joined in time and delivered results.</system-out></testcase>
<testcase name="members: Was the network free of outside changes?" classname="released-quorum validity" time="0"><system-out>4 pods of the network; none was deleted or replaced from outside the experiment.</system-out></testcase>
<testcase name="faults: Did every planned fault really happen?" classname="released-quorum validity" time="0"><skipped message="Not applicable to this run."/></testcase>
<testcase name="links: Did the links behave as configured, with no other link affected?" classname="released-quorum validity" time="0"><skipped message="Not applicable to this run."/></testcase>
<testcase name="driver-saturated: Did the driver keep up with the configured load?" classname="released-quorum validity" time="0"><system-out>100 % of 50 operations due were sent, 99 % of them within 8.71 ms of their due time.</system-out></testcase>
<testcase name="driver-busy: Was the driver far from its limits?" classname="released-quorum validity" time="0"><system-out>Event loop delay 4.44 ms at p99; CPU used 528 ms, throttled 0 ms of 10 s.</system-out></testcase>
<testcase name="machine-starved: Did the drivers and the network have enough CPU while objectives were missed?" classname="released-quorum validity" time="0"><system-out>The machine lacked CPU for 100 % of the measure phase, and no objective was missed.</system-out></testcase>
<testcase name="own-metrics: Are the system-specific metrics as expected?" classname="released-quorum validity" time="0"><skipped message="Not applicable to this run."/></testcase>
<testcase name="clock: Do the clocks agree?" classname="released-quorum validity" time="0"><system-out>Every worker&#39;s clock offset is known to within 0.7 ms and drifted by at most 0.13 ms in the run.</system-out></testcase>
<testcase name="events-disagree: The driver counts operations in three ways. Do they agree?" classname="released-quorum validity" time="0"><system-out>60 events agree with the counters and the histograms.</system-out></testcase>
<testcase name="nothing-judged: Did every objective have data to judge?" classname="released-quorum validity" time="0"><skipped message="Not applicable to this run."/></testcase>
<testcase name="expressions: Did Prometheus have values for the expressions that are judged?" classname="released-quorum validity" time="0"><skipped message="Not applicable to this run."/></testcase>
<testcase name="log-lines: Were the logs complete for the log objectives?" classname="released-quorum validity" time="0"><skipped message="Not applicable to this run."/></testcase>
<testcase name="hidden-restarts: Could a program crash without its container exiting?" classname="released-quorum validity" time="0"><skipped message="Not applicable to this run."/></testcase>
<testcase name="too-few-operations: Were there enough operations for the objectives?" classname="released-quorum validity" time="0"><system-out>50 operations were measured, enough for every percentile judged.</system-out></testcase>
<testcase name="failover-unclear: Could an outage be distinguished from noise?" classname="released-quorum validity" time="0"><skipped message="Not applicable to this run."/></testcase>
<testcase name="warm-up: Was the network warmed up and steady when the measure phase started?" classname="released-quorum validity" time="0"><system-out>10 operations were answered in 2 s of warm-up; too few operations came before the first fault to say whether latency had settled.</system-out></testcase>
<testcase name="noise-floor: Do the objectives leave a margin for random variation?" classname="released-quorum validity" time="0"><system-out>Before the load began, a driver&#39;s p99 timer delay was 36.3 ms: the machine was busy.</system-out></testcase>
<testcase name="chain: Were enough blocks and transactions read to judge the chain?" classname="released-quorum validity" time="0"><system-out>36 final heights were compared at 3 members.</system-out></testcase>
<testcase name="durability-unread: Were enough acknowledged writes read back to detect a loss?" classname="released-quorum validity" time="0"><system-out>Of 0 acknowledged writes, none was read back.</system-out></testcase>
<testcase name="history-unchecked: Could the history of every key be checked for linearizability?" classname="released-quorum validity" time="0"><skipped message="Not applicable to this run."/></testcase>
<testcase name="replication: Was every acknowledged write tracked to every member?" classname="released-quorum validity" time="0"><skipped message="Not applicable to this run."/></testcase>
<testcase name="service-recovery: If operations failed after the last fault, was the network the cause?" classname="released-quorum validity" time="0"><skipped message="Not applicable to this run."/></testcase>
</testsuite>
<testsuite name="released-quorum objectives" tests="0" failures="0" errors="0" skipped="0" time="12" timestamp="2026-12-30T04:06:50">
<properties>
<property name="conclusion" value="6 properties held."/>
<property name="run" value="20261230-040632"/>
<property name="verdict" value="pass"/>
<property name="system" value="quorum"/>
<property name="target" value="local"/>
</properties>
</testsuite>
<testsuite name="released-quorum properties" tests="6" failures="0" errors="0" skipped="0" time="12" timestamp="2026-12-30T04:06:50">
<properties>
<property name="conclusion" value="6 properties held."/>
<property name="run" value="20261230-040632"/>
<property name="verdict" value="pass"/>
<property name="system" value="quorum"/>
<property name="target" value="local"/>
</properties>
<testcase name="agreement: Members agree on final blocks" classname="released-quorum properties" time="0"><system-out>held: 36 final heights were compared at 3 members</system-out></testcase>
<testcase name="retention: Final blocks stay" classname="released-quorum properties" time="0"><system-out>held: 36 final heights did not change; 36 were read again after the load, at 3 members</system-out></testcase>
<testcase name="recovery: The chain keeps growing" classname="released-quorum properties" time="0"><system-out>held: the chain reached final height 60 at 10.9 s</system-out></testcase>
<testcase name="catch-up: Every member catches up" classname="released-quorum properties" time="0"><system-out>held: 3 members reached height 60</system-out></testcase>
<testcase name="inclusion: Acknowledged transactions are in the final chain" classname="released-quorum properties" time="0"><system-out>held: of 60 acknowledged transactions, none was lost</system-out></testcase>
<testcase name="uniqueness: No transaction is included twice" classname="released-quorum properties" time="0"><system-out>held: 60 transactions were found, each once</system-out></testcase>
</testsuite>
</testsuites>
