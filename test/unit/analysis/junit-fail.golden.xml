<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="orrery kv 20260115-120000-ab12" tests="24" failures="1" errors="0" skipped="6" time="12">
<testsuite name="kv validity" tests="22" failures="0" errors="0" skipped="6" time="12" timestamp="2026-01-15T12:00:00">
<properties>
<property name="run" value="20260115-120000-ab12"/>
<property name="verdict" value="fail"/>
<property name="system" value="kv"/>
<property name="target" value="local"/>
</properties>
<testcase name="results: Are all results there and whole?" classname="kv validity" time="0"><system-out>Every file of 2 workers, the conductor and the plan is there and reads whole.</system-out></testcase>
<testcase name="workers: Did every worker take part from start to end?" classname="kv validity" time="0"><system-out>2 workers joined in time and delivered.</system-out></testcase>
<testcase name="members: Was the network left alone?" classname="kv validity" time="0"><system-out>4 pods of the network, which nobody else deleted or replaced.</system-out></testcase>
<testcase name="faults: Did every planned fault really happen?" classname="kv validity" time="0"><system-out>1 fault proved applied, at most 2 ms after the planned time.</system-out></testcase>
<testcase name="links: Did the links behave as asked for, and no others?" classname="kv validity" time="0"><skipped message="It does not arise in this run."/></testcase>
<testcase name="driver-saturated: Did the driver keep up with the load it was asked for?" classname="kv validity" time="0"><system-out>100 % of 1,000 operations due were sent, 99 % of them within 0.99 ms of their time.</system-out></testcase>
<testcase name="driver-busy: Was the driver far from its limits?" classname="kv validity" time="0"><system-out>Event loop delay 3.4 ms at p99; CPU used 4.2 s, throttled 100 ms of 10 s.</system-out></testcase>
<testcase name="machine-starved: Did drivers and network get the CPU they wanted while objectives were missed?" classname="kv validity" time="0"><system-out>CPU was short in 0 % of the measure phase.</system-out></testcase>
<testcase name="own-metrics: Are the metrics that only this system has as expected?" classname="kv validity" time="0"><skipped message="It does not arise in this run."/></testcase>
<testcase name="clock: Do the clocks agree?" classname="kv validity" time="0"><system-out>Every worker&#39;s clock is known to 0.3 ms and moved by at most 0.03 ms in the run.</system-out></testcase>
<testcase name="events-disagree: The driver counts operations in three ways. Do they agree?" classname="kv validity" time="0"><system-out>1,200 events agree with the counters and the histograms.</system-out></testcase>
<testcase name="nothing-judged: Was there something to judge for every objective?" classname="kv validity" time="0"><system-out>There were operations for 2 judged metrics.</system-out></testcase>
<testcase name="expressions: Did Prometheus have values for the expressions that are judged?" classname="kv validity" time="0"><skipped message="It does not arise in this run."/></testcase>
<testcase name="log-lines: Were the members&#39; lines kept that objectives count?" classname="kv validity" time="0"><skipped message="It does not arise in this run."/></testcase>
<testcase name="hidden-restarts: Could a program crash without its container ending?" classname="kv validity" time="0"><skipped message="It does not arise in this run."/></testcase>
<testcase name="too-few-operations: Were there enough operations for what is judged?" classname="kv validity" time="0"><system-out>1,000 operations were measured, enough for every percentile judged.</system-out></testcase>
<testcase name="durability-unread: Were enough acknowledged writes read back to show a loss?" classname="kv validity" time="0"><system-out>Of 322 acknowledged writes, 322 were read back; enough to detect a loss of 0.4 % or more.</system-out></testcase>
<testcase name="history-unchecked: Could Orrery check, for every key, that the reads fit the writes?" classname="kv validity" time="0"><system-out>878 operations on 878 keys were put in order.</system-out></testcase>
<testcase name="failover-unclear: Could an outage be told from noise?" classname="kv validity" time="0"><system-out>Writes slower than 100 ms stand out.</system-out></testcase>
<testcase name="replication: Was every acknowledged write followed to every member?" classname="kv validity" time="0"><skipped message="It does not arise in this run."/></testcase>
<testcase name="warm-up: Was the network warmed up, and settled when measuring began?" classname="kv validity" time="0"><system-out>200 operations were answered in 2 s of warm-up; latency had settled from the first of the 4 s looked at.</system-out></testcase>
<testcase name="noise-floor: Do the objectives leave room for what varies by chance?" classname="kv validity" time="0"><system-out>By chance alone (95 %): put.latency.p50 ±0.38 ms, put.latency.p90 ±1.14 ms, get.latency.p50 ±0.12 ms, get.latency.p90 ±0.23 ms, get.latency.p95 ±0.44 ms. Idle, drivers were woken up to 1.8 ms late (p99).</system-out></testcase>
</testsuite>
<testsuite name="kv objectives" tests="2" failures="1" errors="0" skipped="0" time="12" timestamp="2026-01-15T12:00:00">
<properties>
<property name="run" value="20260115-120000-ab12"/>
<property name="verdict" value="fail"/>
<property name="system" value="kv"/>
<property name="target" value="local"/>
</properties>
<testcase name="success_ratio at least 90 %" classname="kv objectives" time="0"><system-out>measured 100 %</system-out></testcase>
<testcase name="get.latency.p50 at most 2 ms" classname="kv objectives" time="0"><failure message="measured 2.4 ms" type="orrery">2.4 ms is more than 2 ms</failure></testcase>
</testsuite>
</testsuites>
