/** The block of each height that a member last returned as final. */
const finalBlocks = `final_blocks AS (
  SELECT run, height, arg_max(hash, time_us) AS hash FROM chain_blocks WHERE final = 1 GROUP BY ALL)`;

/** The times at which the highest final height of any member rose. Only worker 0 watches all members. */
const progress = `progress AS (
  SELECT run, height, min(time_us) AS time_us
  FROM (SELECT run, time_us, max(final) OVER (PARTITION BY run ORDER BY time_us) AS height FROM chain_heads WHERE worker = 0)
  WHERE height >= 0 GROUP BY ALL)`;

/** The height of each transaction of the load that is in one of the `final_blocks`. */
const finalTransactions = `final_transactions AS (
  SELECT run, id, min(height) AS height FROM chain_inclusions JOIN final_blocks USING (run, height, hash) GROUP BY ALL)`;

/** Converts a timestamp to seconds since the start of the measure phase, as in reports. It needs the table `runs`. */
const seconds = (timestamp: string): string => `round((${timestamp} - measure_from_us) / 1e6, 3)`;

/** Queries about a chain. They show the raw observations, and return no rows for a network without blocks. */
export const chainQueries = {
  blocks: {
    description:
      "every block on any branch: when it was first read, and first read as final, and the load's transactions in it",
    sql: `WITH included AS (SELECT run, height, hash, count(DISTINCT id) AS transactions FROM chain_inclusions GROUP BY ALL)
SELECT run, height, min(${seconds("time_us")}) AS seen_s, min(${seconds("time_us")}) FILTER (final = 1) AS final_s,
  count(DISTINCT member) AS members, coalesce(any_value(transactions), 0) AS transactions, hash
FROM chain_blocks JOIN runs USING (run) LEFT JOIN included USING (run, height, hash)
GROUP BY run, height, hash ORDER BY run, height, seen_s`,
  },
  halts: {
    description: "the five longest times without a new final block that overlap the measure phase",
    sql: `WITH ${progress},
gaps AS (SELECT *, lead(time_us) OVER (PARTITION BY run ORDER BY height) AS next_us FROM progress)
SELECT run, height AS after_height, ${seconds("time_us")} AS from_s,
  round((coalesce(next_us, measure_to_us) - time_us) / 1e6, 3) AS lasted_s, next_us IS NOT NULL AS resumed
FROM gaps JOIN runs USING (run) WHERE time_us < measure_to_us AND coalesce(next_us, measure_to_us) > measure_from_us
QUALIFY row_number() OVER (PARTITION BY run ORDER BY lasted_s DESC, height) <= 5 ORDER BY run, lasted_s DESC, height`,
  },
  heads: {
    description: "the last state and heights of each member, and how many final blocks it is behind",
    sql: `WITH latest AS (
  SELECT * FROM chain_heads WHERE worker = 0 QUALIFY row_number() OVER (PARTITION BY run, member ORDER BY time_us DESC) = 1)
SELECT run, member, state, head, final, max(final) OVER (PARTITION BY run) - final AS behind,
  ${seconds("time_us")} AS since_s, problem
FROM latest JOIN runs USING (run) ORDER BY run, member`,
  },
  finality: {
    description: "transactions of the measure phase by operation: how many became final, and how long those took",
    sql: `WITH ${finalBlocks}, ${finalTransactions}, ${progress},
reached AS (SELECT f.run, id, time_us FROM final_transactions f ASOF JOIN progress p ON f.run = p.run AND f.height <= p.height)
SELECT run, operation, count(*) AS transactions, count(*) FILTER (acknowledged = 1) AS acknowledged, count(time_us) AS final,
  ${[50, 95, 99].map((rank) => `quantile_disc(time_us - intended_us, ${rank / 100}) / 1e3 AS p${rank}_ms`).join(",\n  ")}
FROM chain_transactions JOIN runs USING (run) LEFT JOIN reached USING (run, id)
WHERE intended_us >= measure_from_us AND intended_us < measure_to_us GROUP BY run, operation ORDER BY run, operation`,
  },
  "missing-transactions": {
    description:
      "acknowledged transactions that were found in no final block: lost, not final yet, or in an unread block",
    sql: `WITH ${finalBlocks}, ${finalTransactions},
seen AS (SELECT run, id, max(height) AS seen_at_height FROM chain_inclusions GROUP BY ALL)
SELECT run, ${seconds("intended_us")} AS due_s, operation, member, seen_at_height, id
FROM chain_transactions JOIN runs USING (run) LEFT JOIN seen USING (run, id) ANTI JOIN final_transactions USING (run, id)
WHERE acknowledged = 1 AND intended_us < measure_to_us ORDER BY run, intended_us`,
  },
  signers: {
    description: "the final blocks that each validator signed and proposed, and the last height of each",
    sql: `WITH ${finalBlocks},
signed_blocks AS (
  SELECT run, height, proposer, string_split(signers, ',') AS signers, string_split(validators, ',') AS validators
  FROM chain_validators JOIN final_blocks USING (run, height, hash) WHERE worker = 0
  QUALIFY row_number() OVER (PARTITION BY run, height ORDER BY length(chain_validators.signers) DESC) = 1),
named AS (SELECT DISTINCT run, unnest(list_concat(signers, validators, [proposer])) AS validator FROM signed_blocks)
SELECT run, validator, count(*) AS blocks,
  count(*) FILTER (list_contains(signers, validator)) AS signed, max(height) FILTER (list_contains(signers, validator)) AS last_signed,
  count(*) FILTER (proposer = validator) AS proposed, max(height) FILTER (proposer = validator) AS last_proposed
FROM named JOIN signed_blocks USING (run) WHERE validator <> '' GROUP BY run, validator ORDER BY run, signed, proposed, validator`,
  },
} as const;
