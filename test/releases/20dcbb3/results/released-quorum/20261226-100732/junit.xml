<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="orrery released-quorum 20261226-100732" tests="21" failures="0" errors="0" skipped="9" time="12">
<testsuite name="released-quorum validity" tests="21" failures="0" errors="0" skipped="9" time="12" timestamp="2026-12-26T10:07:39">
<properties>
<property name="run" value="20261226-100732"/>
<property name="verdict" value="pass"/>
<property name="system" value="quorum"/>
<property name="target" value="local"/>
</properties>
<testcase name="results: Are all results there and whole?" classname="released-quorum validity" time="0"><system-out>Every file of 1 worker, the conductor and the plan is there and reads whole.</system-out></testcase>
<testcase name="workers: Did every worker take part from start to end?" classname="released-quorum validity" time="0"><system-out>1 worker joined in time and delivered.</system-out></testcase>
<testcase name="members: Was the network left alone?" classname="released-quorum validity" time="0"><system-out>4 pods of the network, which nobody else deleted or replaced.</system-out></testcase>
<testcase name="faults: Did every planned fault really happen?" classname="released-quorum validity" time="0"><skipped message="It does not arise in this run."/></testcase>
<testcase name="links: Did the links behave as asked for, and no others?" classname="released-quorum validity" time="0"><skipped message="It does not arise in this run."/></testcase>
<testcase name="driver-saturated: Did the driver keep up with the load it was asked for?" classname="released-quorum validity" time="0"><system-out>100 % of 50 operations due were sent, 99 % of them within 5.19 ms of their time.</system-out></testcase>
<testcase name="driver-busy: Was the driver far from its limits?" classname="released-quorum validity" time="0"><system-out>Event loop delay 1.28 ms at p99; CPU used 346 ms, throttled 0 ms of 10 s.</system-out></testcase>
<testcase name="machine-starved: Did drivers and network get the CPU they wanted while objectives were missed?" classname="released-quorum validity" time="0"><system-out>CPU was short in 0 % of the measure phase, and no objective was missed.</system-out></testcase>
<testcase name="own-metrics: Are the metrics that only this system has as expected?" classname="released-quorum validity" time="0"><skipped message="It does not arise in this run."/></testcase>
<testcase name="clock: Do the clocks agree?" classname="released-quorum validity" time="0"><system-out>Every worker&#39;s clock is known to 0.37 ms and moved by at most 0.11 ms in the run.</system-out></testcase>
<testcase name="events-disagree: The driver counts operations in three ways. Do they agree?" classname="released-quorum validity" time="0"><system-out>60 events agree with the counters and the histograms.</system-out></testcase>
<testcase name="nothing-judged: Was there something to judge for every objective?" classname="released-quorum validity" time="0"><skipped message="It does not arise in this run."/></testcase>
<testcase name="expressions: Did Prometheus have values for the expressions that are judged?" classname="released-quorum validity" time="0"><skipped message="It does not arise in this run."/></testcase>
<testcase name="log-lines: Were the members&#39; lines kept that objectives count?" classname="released-quorum validity" time="0"><skipped message="It does not arise in this run."/></testcase>
<testcase name="too-few-operations: Were there enough operations for what is judged?" classname="released-quorum validity" time="0"><system-out>50 operations were measured, enough for every percentile judged.</system-out></testcase>
<testcase name="durability-unread: Were enough acknowledged writes read back to show a loss?" classname="released-quorum validity" time="0"><system-out>Of 0 acknowledged writes, none was read back.</system-out></testcase>
<testcase name="history-unchecked: Could Orrery check, for every key, that the reads fit the writes?" classname="released-quorum validity" time="0"><skipped message="It does not arise in this run."/></testcase>
<testcase name="failover-unclear: Could an outage be told from noise?" classname="released-quorum validity" time="0"><skipped message="It does not arise in this run."/></testcase>
<testcase name="replication: Was every acknowledged write followed to every member?" classname="released-quorum validity" time="0"><skipped message="It does not arise in this run."/></testcase>
<testcase name="warm-up: Was the network warmed up, and settled when measuring began?" classname="released-quorum validity" time="0"><system-out>10 operations were answered in 2 s of warm-up; too few operations came before the first fault to say whether latency had settled.</system-out></testcase>
<testcase name="noise-floor: Do the objectives leave room for what varies by chance?" classname="released-quorum validity" time="0"><system-out>By chance alone (95 %): transfer.latency.p50 ±394 ms. Idle, drivers were woken up to 0.83 ms late (p99).</system-out></testcase>
</testsuite>
<testsuite name="released-quorum objectives" tests="0" failures="0" errors="0" skipped="0" time="12" timestamp="2026-12-26T10:07:39">
<properties>
<property name="run" value="20261226-100732"/>
<property name="verdict" value="pass"/>
<property name="system" value="quorum"/>
<property name="target" value="local"/>
</properties>
</testsuite>
</testsuites>
