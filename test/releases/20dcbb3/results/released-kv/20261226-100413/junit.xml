<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="orrery released-kv 20261226-100413" tests="22" failures="0" errors="0" skipped="7" time="12">
<testsuite name="released-kv validity" tests="21" failures="0" errors="0" skipped="7" time="12" timestamp="2026-12-26T10:04:20">
<properties>
<property name="run" value="20261226-100413"/>
<property name="verdict" value="pass"/>
<property name="system" value="kv"/>
<property name="target" value="local"/>
</properties>
<testcase name="results: Are all results there and whole?" classname="released-kv validity" time="0"><system-out>Every file of 1 worker, the conductor and the plan is there and reads whole.</system-out></testcase>
<testcase name="workers: Did every worker take part from start to end?" classname="released-kv validity" time="0"><system-out>1 worker joined in time and delivered.</system-out></testcase>
<testcase name="members: Was the network left alone?" classname="released-kv validity" time="0"><system-out>3 pods of the network, which nobody else deleted or replaced.</system-out></testcase>
<testcase name="faults: Did every planned fault really happen?" classname="released-kv validity" time="0"><skipped message="It does not arise in this run."/></testcase>
<testcase name="links: Did the links behave as asked for, and no others?" classname="released-kv validity" time="0"><skipped message="It does not arise in this run."/></testcase>
<testcase name="driver-saturated: Did the driver keep up with the load it was asked for?" classname="released-kv validity" time="0"><system-out>100 % of 500 operations due were sent, 99 % of them within 1.7 ms of their time.</system-out></testcase>
<testcase name="driver-busy: Was the driver far from its limits?" classname="released-kv validity" time="0"><system-out>Event loop delay 0.94 ms at p99; CPU used 599 ms, throttled 0 ms of 10 s.</system-out></testcase>
<testcase name="machine-starved: Did drivers and network get the CPU they wanted while objectives were missed?" classname="released-kv validity" time="0"><system-out>CPU was short in 0 % of the measure phase, and no objective was missed.</system-out></testcase>
<testcase name="own-metrics: Are the metrics that only this system has as expected?" classname="released-kv validity" time="0"><skipped message="It does not arise in this run."/></testcase>
<testcase name="clock: Do the clocks agree?" classname="released-kv validity" time="0"><system-out>Every worker&#39;s clock is known to 0.39 ms and moved by at most 0.03 ms in the run.</system-out></testcase>
<testcase name="events-disagree: The driver counts operations in three ways. Do they agree?" classname="released-kv validity" time="0"><system-out>600 events agree with the counters and the histograms.</system-out></testcase>
<testcase name="nothing-judged: Was there something to judge for every objective?" classname="released-kv validity" time="0"><system-out>There were operations for 1 judged metric.</system-out></testcase>
<testcase name="expressions: Did Prometheus have values for the expressions that are judged?" classname="released-kv validity" time="0"><skipped message="It does not arise in this run."/></testcase>
<testcase name="log-lines: Were the members&#39; lines kept that objectives count?" classname="released-kv validity" time="0"><skipped message="It does not arise in this run."/></testcase>
<testcase name="too-few-operations: Were there enough operations for what is judged?" classname="released-kv validity" time="0"><system-out>500 operations were measured, enough for every percentile judged.</system-out></testcase>
<testcase name="durability-unread: Were enough acknowledged writes read back to show a loss?" classname="released-kv validity" time="0"><system-out>Of 150 acknowledged writes, 126 were read back; a loss of 4 % or more would have shown.</system-out></testcase>
<testcase name="history-unchecked: Could Orrery check, for every key, that the reads fit the writes?" classname="released-kv validity" time="0"><system-out>536 operations on 100 keys were put in order.</system-out></testcase>
<testcase name="failover-unclear: Could an outage be told from noise?" classname="released-kv validity" time="0"><skipped message="It does not arise in this run."/></testcase>
<testcase name="replication: Was every acknowledged write followed to every member?" classname="released-kv validity" time="0"><skipped message="It does not arise in this run."/></testcase>
<testcase name="warm-up: Was the network warmed up, and settled when measuring began?" classname="released-kv validity" time="0"><system-out>100 operations were answered in 2 s of warm-up; latency had settled from the first of the 10 s looked at.</system-out></testcase>
<testcase name="noise-floor: Do the objectives leave room for what varies by chance?" classname="released-kv validity" time="0"><system-out>By chance alone (95 %): put.latency.p50 ±0.17 ms, put.latency.p90 ±3.55 ms, get.latency.p50 ±0.07 ms, get.latency.p90 ±8.36 ms, get.latency.p95 ±7.59 ms. Idle, drivers were woken up to 0.93 ms late (p99).</system-out></testcase>
</testsuite>
<testsuite name="released-kv objectives" tests="1" failures="0" errors="0" skipped="0" time="12" timestamp="2026-12-26T10:04:20">
<properties>
<property name="run" value="20261226-100413"/>
<property name="verdict" value="pass"/>
<property name="system" value="kv"/>
<property name="target" value="local"/>
</properties>
<testcase name="lost_writes at most 0" classname="released-kv objectives" time="0"><system-out>measured 0</system-out></testcase>
</testsuite>
</testsuites>
