import type { Sql } from "postgres";
import { beforeEach, expect, onTestFinished, test } from "vitest";
import { type MeasurementRow, MeasurementStore } from "../../../../workloads/dht/measurement-store.ts";

/** The state of a stub database: the ID of each member's newest row, and the inserted measurements. */
const database = {
  isDown: false,
  nodes: new Map<string, number>(),
  written: [] as { readonly node_id: number; readonly cid: string }[],
};

const query = (text: unknown, ...values: unknown[]): unknown => {
  if (!Array.isArray(text) || !("raw" in text)) return text;
  if (database.isDown) return Promise.reject(new Error("connect ECONNREFUSED"));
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
  Object.assign(database, { isDown: false, nodes: new Map([["peer", 1]]), written: [] });
});

function createStore(): MeasurementStore {
  const store = new MeasurementStore(sql, ["default"]);
  onTestFinished(() => store.close());
  return store;
}

const measurement = (cid: string): MeasurementRow => ({
  peer: "peer",
  cid,
  routingTableSize: 3,
  seconds: 0.1,
  error: null,
  createdAt: new Date(),
});

test("links measurements taken after a member restarts to the member's new database row", async () => {
  const store = createStore();
  store.add(measurement("before"));
  await expect.poll(() => database.written).toMatchObject([{ cid: "before", node_id: 1 }]);
  database.nodes.set("peer", 2);
  store.add(measurement("after"));
  const { tables, missing } = await store.finish(20_000);
  expect(database.written[1]).toMatchObject({ cid: "after", node_id: 2 });
  expect(Object.keys(tables)).toContain("retrievals_ecs");
  expect(missing).toBeUndefined();
});

test("returns no tables and reports the reason if the database is unavailable at the end", async () => {
  const store = createStore();
  database.isDown = true;
  store.add(measurement("late"));
  expect(await store.finish(50)).toEqual({
    tables: {},
    missing: expect.stringMatching(
      /could not be written to the database: 1; its tables could not be read.*ECONNREFUSED/,
    ),
  });
});
