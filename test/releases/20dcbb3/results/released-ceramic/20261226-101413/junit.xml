<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="orrery released-ceramic 20261226-101413" tests="21" failures="0" errors="0" skipped="8" time="12">
<testsuite name="released-ceramic validity" tests="21" failures="0" errors="0" skipped="8" time="12" timestamp="2026-12-26T10:14:24">
<properties>
<property name="run" value="20261226-101413"/>
<property name="verdict" value="pass"/>
<property name="system" value="ceramic"/>
<property name="target" value="local"/>
</properties>
<testcase name="results: Are all results there and whole?" classname="released-ceramic validity" time="0"><system-out>Every file of 1 worker, the conductor and the plan is there and reads whole.</system-out></testcase>
<testcase name="workers: Did every worker take part from start to end?" classname="released-ceramic validity" time="0"><system-out>1 worker joined in time and delivered.</system-out></testcase>
<testcase name="members: Was the network left alone?" classname="released-ceramic validity" time="0"><system-out>2 pods of the network, which nobody else deleted or replaced.</system-out></testcase>
<testcase name="faults: Did every planned fault really happen?" classname="released-ceramic validity" time="0"><skipped message="It does not arise in this run."/></testcase>
<testcase name="links: Did the links behave as asked for, and no others?" classname="released-ceramic validity" time="0"><skipped message="It does not arise in this run."/></testcase>
<testcase name="driver-saturated: Did the driver keep up with the load it was asked for?" classname="released-ceramic validity" time="0"><system-out>100 % of 20 operations due were sent, 99 % of them within 8.6 ms of their time.</system-out></testcase>
<testcase name="driver-busy: Was the driver far from its limits?" classname="released-ceramic validity" time="0"><system-out>Event loop delay 1.75 ms at p99; CPU used 234 ms, throttled 0 ms of 10 s.</system-out></testcase>
<testcase name="machine-starved: Did drivers and network get the CPU they wanted while objectives were missed?" classname="released-ceramic validity" time="0"><system-out>CPU was short in 0 % of the measure phase, and no objective was missed.</system-out></testcase>
<testcase name="own-metrics: Are the metrics that only this system has as expected?" classname="released-ceramic validity" time="0"><system-out>Member_rate 2/s</system-out></testcase>
<testcase name="clock: Do the clocks agree?" classname="released-ceramic validity" time="0"><system-out>Every worker&#39;s clock is known to 0.61 ms and moved by at most 0.17 ms in the run.</system-out></testcase>
<testcase name="events-disagree: The driver counts operations in three ways. Do they agree?" classname="released-ceramic validity" time="0"><system-out>24 events agree with the counters and the histograms.</system-out></testcase>
<testcase name="nothing-judged: Was there something to judge for every objective?" classname="released-ceramic validity" time="0"><skipped message="It does not arise in this run."/></testcase>
<testcase name="expressions: Did Prometheus have values for the expressions that are judged?" classname="released-ceramic validity" time="0"><skipped message="It does not arise in this run."/></testcase>
<testcase name="log-lines: Were the members&#39; lines kept that objectives count?" classname="released-ceramic validity" time="0"><skipped message="It does not arise in this run."/></testcase>
<testcase name="too-few-operations: Were there enough operations for what is judged?" classname="released-ceramic validity" time="0"><system-out>20 operations were measured, enough for every percentile judged.</system-out></testcase>
<testcase name="durability-unread: Were enough acknowledged writes read back to show a loss?" classname="released-ceramic validity" time="0"><system-out>Of 24 acknowledged writes, 24 were read back; a loss of 5 % or more would have shown.</system-out></testcase>
<testcase name="history-unchecked: Could Orrery check, for every key, that the reads fit the writes?" classname="released-ceramic validity" time="0"><skipped message="It does not arise in this run."/></testcase>
<testcase name="failover-unclear: Could an outage be told from noise?" classname="released-ceramic validity" time="0"><skipped message="It does not arise in this run."/></testcase>
<testcase name="replication: Was every acknowledged write followed to every member?" classname="released-ceramic validity" time="0"><skipped message="It does not arise in this run."/></testcase>
<testcase name="warm-up: Was the network warmed up, and settled when measuring began?" classname="released-ceramic validity" time="0"><system-out>4 operations were answered in 2 s of warm-up; too few operations came before the first fault to say whether latency had settled.</system-out></testcase>
<testcase name="noise-floor: Do the objectives leave room for what varies by chance?" classname="released-ceramic validity" time="0"><system-out>Too few operations to tell the run&#39;s own noise. Idle, drivers were woken up to 2.55 ms late (p99).</system-out></testcase>
</testsuite>
<testsuite name="released-ceramic objectives" tests="0" failures="0" errors="0" skipped="0" time="12" timestamp="2026-12-26T10:14:24">
<properties>
<property name="run" value="20261226-101413"/>
<property name="verdict" value="pass"/>
<property name="system" value="ceramic"/>
<property name="target" value="local"/>
</properties>
</testsuite>
</testsuites>
