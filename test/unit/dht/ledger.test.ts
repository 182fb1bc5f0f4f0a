import type { Sql } from "postgres";
import { beforeEach, expect, onTestFinished, test } from "vitest";
import { type MeasurementRow, MeasurementStore } from "../../../workloads/dht/measurement-store.ts";

/** A database as far as a ledger talks to it: the newest row of each member, and the measurements that were written. */
const database = {
  isAway: false,
  nodes: new Map<string, number>(),
  written: [] as { readonly node_id: number; readonly cid: string }[],
};

const query = (text: unknown, ...values: unknown[]): unknown => {
  if (!Array.isArray(text) || !("raw" in text)) return text;
  if (database.isAway) return Promise.reject(new Error("connect ECONNREFUSED"));
  const statement = text.join("?");
  if (/FROM nodes_ecs WHERE/.test(statement)) {
    const peers = values.flat() as string[];
    return Promise.resolve(peers.map((peer) => ({ peer_id: peer, id: database.nodes.get(peer) })));
  }
  if (/INSERT INTO (retrievals|provides)_ecs/.test(statement)) {
    database.written.push(...(values.flat() as typeof database.written));
  }
  return Promise.resolve([{ id: 1 }]);
};
const sql = Object.assign(query, {
  begin: async (work: (transaction: typeof query) => Promise<void>) => await work(query),
  json: (value: unknown) => value,
  end: async () => undefined,
}) as unknown as Sql;

beforeEach(() => {
  Object.assign(database, { isAway: false, nodes: new Map([["peer", 1]]), written: [] });
});

function begin(): MeasurementStore {
  const ledger = new MeasurementStore(sql, ["default"]);
  onTestFinished(() => ledger.close());
  return ledger;
}

const found = (cid: string): MeasurementRow => ({
  peer: "peer",
  cid,
  routingTableSize: 3,
  seconds: 0.1,
  error: null,
  createdAt: new Date(),
});

test("what a member measures after a restart belongs to its new row", async () => {
  const ledger = begin();
  ledger.add(found("before"));
  await expect.poll(() => database.written).toMatchObject([{ cid: "before", node_id: 1 }]);
  database.nodes.set("peer", 2);
  ledger.add(found("after"));
  const { tables, missing } = await ledger.finish(20_000);
  expect(database.written[1]).toMatchObject({ cid: "after", node_id: 2 });
  expect(Object.keys(tables)).toContain("retrievals_ecs");
  expect(missing).toBeUndefined();
});

test("a database that is away at the end costs its tables, and that is said", async () => {
  const ledger = begin();
  database.isAway = true;
  ledger.add(found("late"));
  expect(await ledger.finish(50)).toEqual({
    tables: {},
    missing: expect.stringMatching(
      /could not be written to the database: 1; its tables could not be read.*ECONNREFUSED/,
    ),
  });
});
