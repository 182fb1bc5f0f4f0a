# The right verdict of each run, and the states that the current rules give its properties. See README.md.
card-kv/no-fault:
  right: pass
  reason: The unchanged network runs without a fault.
  properties:
    held: [convergence, durability, leadership, linearizability, readiness, service]
card-kv/restart-one:
  right: pass
  reason: The leader crashes and restarts. The unchanged network is designed to survive that.
  properties:
    held: [convergence, durability, leadership, linearizability, readiness, service]
card-kv/wipe:
  right: pass
  reason: Member 2 restarts with an empty disk. The unchanged network is designed to survive that.
  properties:
    held: [convergence, durability, leadership, linearizability, readiness, service]
card-kv/late-start:
  right: pass
  reason: Member 2 starts late, with an empty disk. The unchanged network is designed to survive that.
  properties:
    held: [convergence, durability, leadership, linearizability, readiness, service]
card-kv/long-downtime:
  right: pass
  reason: The leader stays down and then catches up. The unchanged network is designed to survive that.
  properties:
    held: [convergence, durability, leadership, linearizability, readiness, service]
card-kv/slow-links:
  right: pass
  reason: All links delay packets by 50 ms. The unchanged network is designed to survive that.
  properties:
    held: [convergence, durability, leadership, linearizability, readiness, service]
card-kv/minority-partition:
  right: pass
  reason: The leader is cut off from the others. The unchanged network is designed to survive that.
  properties:
    held: [convergence, durability, leadership, linearizability, readiness, service]
card-kv/follower-partition:
  right: pass
  reason: A follower is cut off from the others. The unchanged network is designed to survive that.
  properties:
    held: [convergence, durability, leadership, linearizability, readiness, service]
card-kv/clock-skew:
  right: pass
  reason: The clock of the leader jumps 10 s ahead, and later back. The unchanged network is designed to survive that.
  properties:
    held: [convergence, durability, leadership, linearizability, readiness, service]
card-kv/quorum-loss:
  right: pass
  reason: So many members are down that no quorum remains, and then they return. The unchanged network is designed to survive that.
  properties:
    held: [convergence, durability, leadership, linearizability, readiness, service]
card-kv/restart-all:
  right: pass
  reason: All members crash and restart. The unchanged network is designed to survive that.
  properties:
    held: [convergence, durability, leadership, linearizability, readiness, service]
card-kv/power-failure:
  right: pass
  reason: All members lose power, and the writes that they have not synced. The unchanged network is designed to survive that.
  properties:
    held: [convergence, durability, leadership, linearizability, readiness, service]
card-cometbft/no-fault:
  right: pass
  reason: The unchanged network runs without a fault.
  properties:
    held:
      [
        agreement,
        answers,
        catch-up,
        equivocation,
        inclusion,
        participation,
        readiness,
        recovery,
        retention,
        service,
        state,
        uniqueness,
      ]
card-cometbft/restart-one:
  right: pass
  reason: Member 0 crashes and restarts. The unchanged network is designed to survive that.
  properties:
    held:
      [
        agreement,
        answers,
        catch-up,
        equivocation,
        inclusion,
        participation,
        readiness,
        recovery,
        retention,
        service,
        state,
        uniqueness,
      ]
card-cometbft/wipe:
  right: pass
  reason: Member 3 restarts with an empty disk. The unchanged network is designed to survive that.
  properties:
    held:
      [
        agreement,
        answers,
        catch-up,
        equivocation,
        inclusion,
        participation,
        readiness,
        recovery,
        retention,
        service,
        state,
        uniqueness,
      ]
card-cometbft/late-start:
  right: pass
  reason: Member 3 starts late, with an empty disk. The unchanged network is designed to survive that.
  properties:
    held:
      [
        agreement,
        answers,
        catch-up,
        equivocation,
        inclusion,
        participation,
        readiness,
        recovery,
        retention,
        service,
        state,
        uniqueness,
      ]
card-cometbft/long-downtime:
  right: pass
  reason: Member 0 stays down and then catches up. The unchanged network is designed to survive that.
  properties:
    held:
      [
        agreement,
        answers,
        catch-up,
        equivocation,
        inclusion,
        participation,
        readiness,
        recovery,
        retention,
        service,
        state,
        uniqueness,
      ]
card-cometbft/slow-links:
  right: pass
  reason: All links delay packets by 50 ms. The unchanged network is designed to survive that.
  properties:
    held:
      [
        agreement,
        answers,
        catch-up,
        equivocation,
        inclusion,
        participation,
        readiness,
        recovery,
        retention,
        service,
        state,
        uniqueness,
      ]
card-cometbft/minority-partition:
  right: pass
  reason: Member 0 is cut off from the others. The unchanged network is designed to survive that.
  properties:
    held:
      [
        agreement,
        answers,
        catch-up,
        equivocation,
        inclusion,
        participation,
        readiness,
        recovery,
        retention,
        service,
        state,
        uniqueness,
      ]
card-cometbft/split:
  right: pass
  reason: The network splits into halves, and neither has a quorum. The unchanged network is designed to survive that.
  properties:
    held:
      [
        agreement,
        answers,
        catch-up,
        equivocation,
        inclusion,
        participation,
        readiness,
        recovery,
        retention,
        service,
        state,
        uniqueness,
      ]
card-cometbft/clock-skew:
  right: pass
  reason: The clock of member 0 jumps 10 s ahead, and later back. The unchanged network is designed to survive that.
  properties:
    held:
      [
        agreement,
        answers,
        catch-up,
        equivocation,
        inclusion,
        participation,
        readiness,
        recovery,
        retention,
        service,
        state,
        uniqueness,
      ]
card-cometbft/quorum-loss:
  right: pass
  reason: So many members are down that no quorum remains, and then they return. The unchanged network is designed to survive that.
  properties:
    held:
      [
        agreement,
        answers,
        catch-up,
        equivocation,
        inclusion,
        participation,
        readiness,
        recovery,
        retention,
        service,
        state,
        uniqueness,
      ]
card-cometbft/restart-all:
  right: pass
  reason: All members crash and restart. The unchanged network is designed to survive that.
  properties:
    held:
      [
        agreement,
        answers,
        catch-up,
        equivocation,
        inclusion,
        participation,
        readiness,
        recovery,
        retention,
        service,
        state,
        uniqueness,
      ]
card-cometbft/power-failure:
  right: pass
  reason: All members lose power, and the writes that they have not synced. The unchanged network is designed to survive that.
  properties:
    held:
      [
        agreement,
        answers,
        catch-up,
        equivocation,
        inclusion,
        participation,
        readiness,
        recovery,
        retention,
        service,
        state,
        uniqueness,
      ]
liveness/bodies-lost:
  right: invalid
  reason: After the upgrade, every archive member returns its older blocks without their transactions. The recorder stored no comparison of old transactions, which would prove that.
  properties:
    unknown: [agreement]
    held:
      [
        catch-up,
        history,
        inclusion,
        participation,
        readiness,
        recovery,
        replay,
        retention,
        service,
        state,
        uniqueness,
        upgrade,
      ]
liveness/cometbft-heartbeat:
  right: pass
  reason: Unchanged CometBFT makes blocks on demand and a heartbeat every 8 s. A crash may empty its mempools.
  properties:
    held:
      [
        agreement,
        answers,
        catch-up,
        equivocation,
        participation,
        readiness,
        recovery,
        retention,
        service,
        state,
        uniqueness,
      ]
    violated: [inclusion]
liveness/committee:
  right: pass
  reason: Four validators share three seats, and each signs whenever it has one.
  properties:
    held: [agreement, catch-up, inclusion, participation, readiness, recovery, retention, service, state, uniqueness]
liveness/finality-drift:
  right: invalid
  reason: The final height gains seven blocks for every eight, so its lag grows without bound. The machine was short of CPU for most of that time.
  properties:
    held: [agreement, catch-up, inclusion, readiness, retention, service, state, uniqueness]
    not-checked: [participation]
    unknown: [recovery]
liveness/heartbeat:
  right: pass
  reason: The chain slows down to heartbeats only while no transaction waits.
  properties:
    held: [agreement, catch-up, inclusion, participation, readiness, recovery, retention, service, state, uniqueness]
liveness/leak:
  right: pass
  reason: The members' memory grows steadily, but nothing breaks during the run.
  properties:
    held: [agreement, catch-up, inclusion, participation, readiness, recovery, retention, service, state, uniqueness]
liveness/long-outage:
  right: invalid
  reason: The only proposer restarts at the end of the load, and makes no block again. The recording ends before the deadline.
  properties:
    held: [agreement, catch-up, readiness, retention, service, uniqueness]
    violated: [inclusion]
    unknown: [recovery]
liveness/migration:
  right: pass
  reason: One member answers 503 during a migration of 75 s, and then catches up.
  properties:
    held:
      [
        agreement,
        catch-up,
        inclusion,
        participation,
        readiness,
        recovery,
        retention,
        service,
        state,
        uniqueness,
        upgrade,
      ]
liveness/never-proposes:
  right: invalid
  reason: A validator with an equal weight votes, but none of its proposals is committed. The recording ends before the deadline.
  properties:
    held: [agreement, catch-up, inclusion, readiness, recovery, retention, service, state, uniqueness, upgrade]
    unknown: [participation]
liveness/new-genesis:
  right: invalid
  reason: The new version computes another genesis, so no new node can sync. The recording does not show whether the node had a peer.
  properties:
    held:
      [
        agreement,
        catch-up,
        history,
        inclusion,
        participation,
        readiness,
        recovery,
        retention,
        service,
        state,
        uniqueness,
        upgrade,
      ]
    unknown: [replay]
liveness/rollback:
  right: fail
  reason: After the rollback, the old version lacks the writes that the new one acknowledged.
  properties:
    violated: [convergence, durability]
    held: [freshness, integrity, readiness, service, upgrade]
liveness/slow-resume:
  right: invalid
  reason: The proposer resumes after 75 s, and `recover` allows 3 minutes. The recording ends before the chain resumes.
  properties:
    held: [agreement, catch-up, readiness, retention, service, uniqueness]
    unknown: [inclusion, recovery]
liveness/slow-voter:
  right: pass
  reason: A distant validator proposes in its turn, and its votes count whenever the quorum needs them.
  properties:
    held: [agreement, catch-up, inclusion, participation, readiness, recovery, retention, service, state, uniqueness]
liveness/snapshot-gap:
  right: pass
  reason: A member skips blocks by loading a snapshot after its downtime, and then follows the chain.
  properties:
    held: [agreement, catch-up, inclusion, participation, readiness, recovery, retention, service, state, uniqueness]
liveness/stutter:
  right: invalid
  reason: Without a fault, the chain begins to halt for 28 of every 32 s. The recording ends before the third halt.
  properties:
    held: [agreement, catch-up, inclusion, readiness, retention, service, uniqueness]
    unknown: [recovery]
liveness/twin-commit:
  right: fail
  reason: A weak commit rule lets one twin among four validators fork the chain.
  properties:
    violated: [agreement]
    not-checked: [catch-up, inclusion, participation, recovery, uniqueness]
    held: [readiness, retention, service, twins]
    unknown: [state]
findings/cometbft-lagging-witness:
  right: fail
  reason: A node exits because an RPC server is briefly behind when its state sync starts.
  properties:
    held: [agreement, answers, catch-up, equivocation, readiness, recovery, retention, service, state]
    violated: [participation]
findings/cometbft-redial:
  right: fail
  reason: A validator that restarts during a partition does not rejoin.
  properties:
    held: [agreement, equivocation, readiness, recovery, retention, service]
    unknown: [answers, state]
    violated: [catch-up, participation]
findings/cometbft-state-sync-panic:
  right: fail
  reason: A node panics when its state sync completes.
  properties:
    unknown: [agreement, answers, state]
    violated: [catch-up, participation, readiness, service]
    held: [equivocation, recovery, retention]
known-bugs/cometbft-3406-fixed:
  right: pass
  reason: Version 1.0.0 leaves block sync without a peer.
  properties:
    held: [agreement, catch-up, readiness, recovery, retention, service]
known-bugs/cometbft-5435-faulty:
  right: fail
  reason: A second node with a validator's key joins, although the guard against double signing is on.
  properties:
    held: [agreement, catch-up, readiness, recovery, retention, service]
known-bugs/etcd-14370-faulty:
  right: fail
  reason: etcd 3.4.16 acknowledges writes before it syncs them, and a power failure loses them.
  properties:
    violated: [durability]
    held: [linearizability, readiness, service]
known-bugs/mongodb-rollback-faulty:
  right: fail
  reason: An isolated primary acknowledges writes and rolls them back.
  properties:
    held: [convergence, leadership, readiness, service]
    violated: [durability]
known-bugs/nats-6888-faulty:
  right: fail
  reason: The stream vanishes when all members crash.
  properties:
    held: [agreement, catch-up, readiness]
    violated: [inclusion, retention]
    unknown: [recovery, service, uniqueness]
known-bugs/nats-7564-faulty:
  right: fail
  reason: A power failure loses acknowledged messages that were not synced.
  properties:
    held: [agreement, catch-up, readiness, service]
    violated: [inclusion, retention]
    unknown: [recovery, uniqueness]
liveness/finality-delay:
  right: pass
  reason: The new version finalizes at a larger but constant distance, within the experiment's objective.
  properties:
    held:
      [
        agreement,
        catch-up,
        inclusion,
        participation,
        readiness,
        recovery,
        retention,
        service,
        state,
        uniqueness,
        upgrade,
      ]
findings/cometbft-libp2p-halt:
  right: fail
  reason: With libp2p, the chain halts after two validators have restarted.
  properties:
    held: [agreement, answers, equivocation, readiness, retention, service, state]
    unknown: [catch-up]
    not-checked: [participation]
    violated: [recovery]
known-bugs/cometbft-3406-faulty:
  right: fail
  reason: A restarted validator stays in block sync, although it has a quorum alone.
  properties:
    held: [agreement, catch-up, readiness, recovery, retention, service]
known-bugs/cometbft-5435-fixed:
  right: invalid
  reason: In version 0.38.26, the second node refuses to start, and the objectives allow its restarts. This version of the experiment does not waive readiness, and the node is unready at the end.
  properties:
    unknown: [agreement, readiness]
    violated: [catch-up]
    held: [recovery, retention, service]
known-bugs/etcd-14370-fixed:
  right: pass
  reason: etcd 3.4.23 syncs a write before it acknowledges it.
  properties:
    held: [durability, linearizability, readiness, service]
known-bugs/mongodb-rollback-fixed:
  right: pass
  reason: A majority has every acknowledged write.
  properties:
    held: [convergence, durability, leadership, readiness, service]
known-bugs/nats-6888-fixed:
  right: invalid
  reason: NATS 2.10.23 keeps the stream. It serves again only after the load, as the probes show. No recorded entry shows that the log grows again.
  properties:
    held: [agreement, catch-up, inclusion, readiness, retention, service, uniqueness]
    unknown: [recovery]
known-bugs/nats-7564-fixed:
  right: invalid
  reason: Every message is synced before it is acknowledged. NATS serves again only after the load, as the probes show. No recorded entry shows that the log grows again.
  properties:
    held: [agreement, catch-up, inclusion, readiness, retention, service, uniqueness]
    unknown: [recovery]
recovery-phase/bodies-lost:
  right: fail
  reason: After the upgrade, every archive member returns its older blocks without their transactions.
  properties:
    held: [agreement, catch-up, history, inclusion, participation, readiness, recovery, service, state, uniqueness]
    unknown: [replay, upgrade]
    violated: [retention]
recovery-phase/cometbft-heartbeat:
  right: pass
  reason: Unchanged CometBFT makes blocks on demand and a heartbeat every 8 s. A crash may empty its mempools.
  properties:
    held:
      [
        agreement,
        answers,
        catch-up,
        equivocation,
        participation,
        readiness,
        recovery,
        retention,
        service,
        state,
        uniqueness,
      ]
    violated: [inclusion]
recovery-phase/committee:
  right: pass
  reason: Four validators share three seats, and each signs whenever it has one.
  properties:
    held: [agreement, catch-up, inclusion, participation, readiness, recovery, retention, service, state, uniqueness]
recovery-phase/finality-delay:
  right: pass
  reason: The new version finalizes at a larger but constant distance, within the experiment's objective.
  properties:
    held:
      [
        agreement,
        catch-up,
        inclusion,
        participation,
        readiness,
        recovery,
        retention,
        service,
        state,
        uniqueness,
        upgrade,
      ]
recovery-phase/finality-drift:
  right: fail
  reason: The final height gains seven blocks for every eight, so its lag grows without bound.
  properties:
    held: [agreement, catch-up, inclusion, readiness, retention, service, state, uniqueness]
    not-checked: [participation]
    violated: [recovery]
recovery-phase/long-outage:
  right: fail
  reason: The only proposer restarts at the end of the load, and makes no block again.
  properties:
    held: [agreement, readiness, retention, service, uniqueness]
    not-checked: [catch-up]
    violated: [inclusion, recovery]
recovery-phase/never-proposes:
  right: fail
  reason: A validator with an equal weight votes, but none of its proposals is committed.
  properties:
    held: [agreement, catch-up, inclusion, readiness, recovery, retention, service, state, uniqueness, upgrade]
    violated: [participation]
recovery-phase/slow-resume:
  right: pass
  reason: The proposer resumes after 75 s, and `recover` allows 3 minutes.
  properties:
    held: [agreement, catch-up, inclusion, readiness, recovery, retention, service, uniqueness]
recovery-phase/slow-voter:
  right: pass
  reason: A distant validator proposes in its turn, and its votes count whenever the quorum needs them.
  properties:
    held: [agreement, catch-up, inclusion, participation, readiness, recovery, retention, service, state, uniqueness]
recovery-phase/stamp-lost:
  right: fail
  reason: The second start of the new version repeats its migration, and loses the writes since the upgrade.
  properties:
    violated: [durability]
    held: [freshness, integrity, readiness, service, upgrade]
recovery-phase/stutter:
  right: fail
  reason: Without a fault, the chain begins to halt for 28 of every 32 s.
  properties:
    held: [agreement, catch-up, inclusion, readiness, retention, service, uniqueness]
    violated: [recovery]
recovery-phase/batched-sync:
  right: fail
  reason: After a fault, a member gets its blocks only every 12 s.
  properties:
    held: [agreement, inclusion, readiness, recovery, retention, service, uniqueness]
    violated: [catch-up]
recovery-phase/dead-shard:
  right: fail
  reason: After a restart, a fifth of the keys can never be written again.
  properties:
    held: [convergence, durability, leadership, linearizability, readiness]
    violated: [service]
recovery-phase/stops-signing:
  right: fail
  reason: A restarted validator signs for 15 s, and then stops for good.
  properties:
    held: [agreement, catch-up, inclusion, readiness, recovery, retention, service, uniqueness]
    violated: [participation]
recovery-phase/slow-epochs:
  right: pass
  reason: From the genesis on, every twentieth block takes 6 s longer.
  properties:
    held: [agreement, catch-up, inclusion, participation, readiness, recovery, retention, service, uniqueness]
recovery-phase/final-only-member:
  right: pass
  reason: One member serves only final blocks, by design.
  properties:
    held: [agreement, catch-up, inclusion, readiness, recovery, retention, service, uniqueness]
recovery-phase/slow-import:
  right: fail
  reason: After its restart, a member imports blocks more slowly than the chain makes them.
  properties:
    held: [agreement, inclusion, readiness, recovery, retention, service, uniqueness]
    violated: [catch-up]
safety/wrong-state:
  right: fail
  reason: The state depends on the time at which a block is applied, so a wiped member that syncs again computes another state from the same blocks.
  properties:
    held: [agreement, catch-up, inclusion, readiness, recovery, retention, service, uniqueness]
    violated: [state]
safety/stale-reads:
  right: fail
  reason: An isolated etcd member serves reads of the v2 API without a quorum, after the others have acknowledged newer writes.
  properties:
    held: [convergence, durability, leadership, readiness, service]
    violated: [linearizability]
safety/changed-saved-data:
  right: fail
  reason: The migration of an upgrade changes the transactions of old blocks of the saved network.
  properties:
    held: [durability, linearizability, readiness, recovery, retention, service, upgrade]
    violated: [saved-data]
