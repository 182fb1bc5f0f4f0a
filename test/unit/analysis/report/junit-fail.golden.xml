<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="orrery kv 20260115-120000-ab12" tests="31" failures="1" errors="0" skipped="7" time="12">
<testsuite name="kv validity" tests="24" failures="0" errors="0" skipped="7" time="12" timestamp="2026-01-15T12:00:00">
<properties>
<property name="conclusion" value="The run failed because get.latency.p50 was 2.4 ms (wanted: at most 2 ms)."/>
<property name="run" value="20260115-120000-ab12"/>
<property name="verdict" value="fail"/>
<property name="system" value="kv"/>
<property name="target" value="local"/>
</properties>
<testcase name="results: Are all result files present and intact?" classname="kv validity" time="0"><system-out>The run specification, and the result files of 2 drivers and of the conductor that coordinates them, are intact.</system-out></testcase>
<testcase name="workers: Did every worker take part from start to end?" classname="kv validity" time="0"><system-out>2 workers joined in time and delivered results.</system-out></testcase>
<testcase name="members: Was the network free of outside changes?" classname="kv validity" time="0"><system-out>3 pods of the network; none was deleted or replaced from outside the experiment.</system-out></testcase>
<testcase name="faults: Did every planned fault really happen?" classname="kv validity" time="0"><system-out>1 fault proved applied, at most 2 ms after the planned time.</system-out></testcase>
<testcase name="links: Did the links behave as configured, with no other link affected?" classname="kv validity" time="0"><skipped message="Not applicable to this run."/></testcase>
<testcase name="driver-saturated: Did the driver keep up with the configured load?" classname="kv validity" time="0"><system-out>100 % of 1,000 operations due were sent, 99 % of them within 0.99 ms of their due time.</system-out></testcase>
<testcase name="driver-busy: Was the driver far from its limits?" classname="kv validity" time="0"><system-out>Event loop delay 3.4 ms at p99; CPU used 4.2 s, throttled 100 ms of 10 s.</system-out></testcase>
<testcase name="machine-starved: Did the drivers and the network have enough CPU while objectives were missed?" classname="kv validity" time="0"><system-out>The machine lacked CPU for 0 % of the measure phase.</system-out></testcase>
<testcase name="own-metrics: Are the system-specific metrics as expected?" classname="kv validity" time="0"><skipped message="Not applicable to this run."/></testcase>
<testcase name="clock: Do the clocks agree?" classname="kv validity" time="0"><system-out>Every worker&#39;s clock offset is known to within 0.3 ms and drifted by at most 0.03 ms in the run.</system-out></testcase>
<testcase name="events-disagree: The driver counts operations in three ways. Do they agree?" classname="kv validity" time="0"><system-out>1,200 events agree with the counters and the histograms.</system-out></testcase>
<testcase name="nothing-judged: Did every objective have data to judge?" classname="kv validity" time="0"><system-out>The run has data for 2 metrics with objectives.</system-out></testcase>
<testcase name="expressions: Did Prometheus have values for the expressions that are judged?" classname="kv validity" time="0"><skipped message="Not applicable to this run."/></testcase>
<testcase name="log-lines: Were the logs complete for the log objectives?" classname="kv validity" time="0"><skipped message="Not applicable to this run."/></testcase>
<testcase name="hidden-restarts: Could a program crash without its container exiting?" classname="kv validity" time="0"><skipped message="Not applicable to this run."/></testcase>
<testcase name="too-few-operations: Were there enough operations for the objectives?" classname="kv validity" time="0"><system-out>1,000 operations were measured, enough for every percentile judged.</system-out></testcase>
<testcase name="failover-unclear: Could an outage be distinguished from noise?" classname="kv validity" time="0"><system-out>Normal latency is low enough to detect outages longer than 100 ms.</system-out></testcase>
<testcase name="warm-up: Was the network warmed up and steady when the measure phase started?" classname="kv validity" time="0"><system-out>200 operations were answered in 2 s of warm-up; latency was steady from the start of the 4 s examined.</system-out></testcase>
<testcase name="noise-floor: Do the objectives leave a margin for random variation?" classname="kv validity" time="0"><system-out>Random variation (95 %): put.latency.p50 ±0.38 ms, put.latency.p90 ±1.14 ms, get.latency.p50 ±0.12 ms, get.latency.p90 ±0.23 ms, get.latency.p95 ±0.44 ms. On idle drivers, the p99 timer delay was 1.8 ms.</system-out></testcase>
<testcase name="chain: Were enough blocks and transactions read to judge the chain?" classname="kv validity" time="0"><skipped message="Not applicable to this run."/></testcase>
<testcase name="durability-unread: Were enough acknowledged writes read back to detect a loss?" classname="kv validity" time="0"><system-out>Of 322 acknowledged writes, 322 were read back; enough to detect a loss of 0.4 % or more.</system-out></testcase>
<testcase name="history-unchecked: Could the history of every key be checked for linearizability?" classname="kv validity" time="0"><system-out>878 operations on 878 keys were checked.</system-out></testcase>
<testcase name="replication: Was every acknowledged write tracked to every member?" classname="kv validity" time="0"><skipped message="Not applicable to this run."/></testcase>
<testcase name="service-recovery: Did the run last long enough to show whether the network recovered?" classname="kv validity" time="0"><system-out>The end of the run was compared with its start.</system-out></testcase>
</testsuite>
<testsuite name="kv objectives" tests="2" failures="1" errors="0" skipped="0" time="12" timestamp="2026-01-15T12:00:00">
<properties>
<property name="conclusion" value="The run failed because get.latency.p50 was 2.4 ms (wanted: at most 2 ms)."/>
<property name="run" value="20260115-120000-ab12"/>
<property name="verdict" value="fail"/>
<property name="system" value="kv"/>
<property name="target" value="local"/>
</properties>
<testcase name="success_ratio at least 90 %" classname="kv objectives" time="0"><system-out>measured 100 %</system-out></testcase>
<testcase name="get.latency.p50 at most 2 ms" classname="kv objectives" time="0"><failure message="measured 2.4 ms" type="orrery">2.4 ms is more than 2 ms</failure></testcase>
</testsuite>
<testsuite name="kv properties" tests="5" failures="0" errors="0" skipped="0" time="12" timestamp="2026-01-15T12:00:00">
<properties>
<property name="conclusion" value="The run failed because get.latency.p50 was 2.4 ms (wanted: at most 2 ms)."/>
<property name="run" value="20260115-120000-ab12"/>
<property name="verdict" value="fail"/>
<property name="system" value="kv"/>
<property name="target" value="local"/>
</properties>
<testcase name="durability: Acknowledged writes are kept" classname="kv properties" time="0"><system-out>held: 322 of 322 acknowledged writes were read back</system-out></testcase>
<testcase name="convergence: No member lacks writes that others have" classname="kv properties" time="0"><system-out>held: 322 keys were compared at 3 members</system-out></testcase>
<testcase name="linearizability: Reads and writes are linearizable" classname="kv properties" time="0"><system-out>held: 878 operations on 878 keys were checked</system-out></testcase>
<testcase name="service: Operations succeed at the end as they did at the start" classname="kv properties" time="0"><system-out>held: 300 of the last 300 succeeded (put, get at 3 pods)</system-out></testcase>
<testcase name="readiness: Every container is ready at the end" classname="kv properties" time="0"><system-out>held: 3 containers in 3 pods</system-out></testcase>
</testsuite>
</testsuites>
