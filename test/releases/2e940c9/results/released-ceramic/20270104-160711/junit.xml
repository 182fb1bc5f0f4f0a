<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="orrery released-ceramic 20270104-160711" tests="27" failures="0" errors="0" skipped="10" time="12">
<testsuite name="released-ceramic validity" tests="24" failures="0" errors="0" skipped="10" time="12" timestamp="2027-01-04T16:07:34">
<properties>
<property name="conclusion" value="3 properties held."/>
<property name="run" value="20270104-160711"/>
<property name="verdict" value="pass"/>
<property name="system" value="ceramic"/>
<property name="target" value="local"/>
</properties>
<testcase name="results: Are all result files present and intact?" classname="released-ceramic validity" time="0"><system-out>The run specification, and the result files of 1 driver and of the conductor that coordinates them, are intact.</system-out></testcase>
<testcase name="workers: Did every worker take part from start to end?" classname="released-ceramic validity" time="0"><system-out>1 worker joined in time and delivered results.</system-out></testcase>
<testcase name="members: Was the network free of outside changes?" classname="released-ceramic validity" time="0"><system-out>2 pods of the network; none was deleted or replaced from outside the experiment.</system-out></testcase>
<testcase name="faults: Did every planned fault really happen?" classname="released-ceramic validity" time="0"><skipped message="Not applicable to this run."/></testcase>
<testcase name="links: Did the links behave as configured, with no other link affected?" classname="released-ceramic validity" time="0"><skipped message="Not applicable to this run."/></testcase>
<testcase name="driver-saturated: Did the driver keep up with the configured load?" classname="released-ceramic validity" time="0"><system-out>100 % of 20 operations due were sent, 99 % of them within 13.2 ms of their due time.</system-out></testcase>
<testcase name="driver-busy: Was the driver far from its limits?" classname="released-ceramic validity" time="0"><system-out>Event loop delay 8.04 ms at p99; CPU used 158 ms, throttled 0 ms of 10 s.</system-out></testcase>
<testcase name="machine-starved: Did the drivers and the network have enough CPU while objectives were missed?" classname="released-ceramic validity" time="0"><system-out>The machine lacked CPU for 100 % of the measure phase, and no objective was missed.</system-out></testcase>
<testcase name="own-metrics: Are the system-specific metrics as expected?" classname="released-ceramic validity" time="0"><system-out>Member_rate 2/s</system-out></testcase>
<testcase name="clock: Do the clocks agree?" classname="released-ceramic validity" time="0"><system-out>Every worker&#39;s clock offset is known to within 0.51 ms and drifted by at most 0.13 ms in the run.</system-out></testcase>
<testcase name="events-disagree: The driver counts operations in three ways. Do they agree?" classname="released-ceramic validity" time="0"><system-out>24 events agree with the counters and the histograms.</system-out></testcase>
<testcase name="nothing-judged: Did every objective have data to judge?" classname="released-ceramic validity" time="0"><skipped message="Not applicable to this run."/></testcase>
<testcase name="expressions: Did Prometheus have values for the expressions that are judged?" classname="released-ceramic validity" time="0"><skipped message="Not applicable to this run."/></testcase>
<testcase name="log-lines: Were the logs complete for the log objectives?" classname="released-ceramic validity" time="0"><skipped message="Not applicable to this run."/></testcase>
<testcase name="hidden-restarts: Could a program crash without its container exiting?" classname="released-ceramic validity" time="0"><skipped message="Not applicable to this run."/></testcase>
<testcase name="too-few-operations: Were there enough operations for the objectives?" classname="released-ceramic validity" time="0"><system-out>20 operations were measured, enough for every percentile judged.</system-out></testcase>
<testcase name="failover-unclear: Could an outage be distinguished from noise?" classname="released-ceramic validity" time="0"><skipped message="Not applicable to this run."/></testcase>
<testcase name="warm-up: Was the network warmed up and steady when the measure phase started?" classname="released-ceramic validity" time="0"><system-out>4 operations were answered in 2 s of warm-up; too few operations came before the first fault to say whether latency had settled.</system-out></testcase>
<testcase name="noise-floor: Do the objectives leave a margin for random variation?" classname="released-ceramic validity" time="0"><system-out>Too few operations to estimate the run&#39;s noise. On idle drivers, the p99 timer delay was 10.7 ms.</system-out></testcase>
<testcase name="chain: Were enough blocks and transactions read to judge the chain?" classname="released-ceramic validity" time="0"><skipped message="Not applicable to this run."/></testcase>
<testcase name="durability-unread: Were enough acknowledged writes read back to detect a loss?" classname="released-ceramic validity" time="0"><system-out>Of 24 acknowledged writes, 24 were read back; enough to detect a loss of 5 % or more.</system-out></testcase>
<testcase name="history-unchecked: Could the history of every key be checked for linearizability?" classname="released-ceramic validity" time="0"><skipped message="Not applicable to this run."/></testcase>
<testcase name="replication: Was every acknowledged write tracked to every member?" classname="released-ceramic validity" time="0"><skipped message="Not applicable to this run."/></testcase>
<testcase name="service-recovery: Did the run last long enough to show whether the network recovered?" classname="released-ceramic validity" time="0"><system-out>The end of the run was compared with its start.</system-out></testcase>
</testsuite>
<testsuite name="released-ceramic objectives" tests="0" failures="0" errors="0" skipped="0" time="12" timestamp="2027-01-04T16:07:34">
<properties>
<property name="conclusion" value="3 properties held."/>
<property name="run" value="20270104-160711"/>
<property name="verdict" value="pass"/>
<property name="system" value="ceramic"/>
<property name="target" value="local"/>
</properties>
</testsuite>
<testsuite name="released-ceramic properties" tests="3" failures="0" errors="0" skipped="0" time="12" timestamp="2027-01-04T16:07:34">
<properties>
<property name="conclusion" value="3 properties held."/>
<property name="run" value="20270104-160711"/>
<property name="verdict" value="pass"/>
<property name="system" value="ceramic"/>
<property name="target" value="local"/>
</properties>
<testcase name="durability: Acknowledged writes are kept" classname="released-ceramic properties" time="0"><system-out>held: 24 of 24 acknowledged writes were read back</system-out></testcase>
<testcase name="service: Operations succeed at the end as they did at the start" classname="released-ceramic properties" time="0"><system-out>held: 12 of the last 12 succeeded (create at 2 pods)</system-out></testcase>
<testcase name="readiness: Every container is ready at the end" classname="released-ceramic properties" time="0"><system-out>held: 4 containers in 2 pods</system-out></testcase>
</testsuite>
</testsuites>
