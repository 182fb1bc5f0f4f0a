import { MongoClient, MongoServerError } from "mongodb";
import type { CustomConnector } from "orrery";

const alreadyInitialized = 23;

/** Clients are reused, because they reconnect by themselves. */
const clients = new Map<string, MongoClient>();

function clientOf(address: string, directConnection: boolean): Promise<MongoClient> {
  const url = `mongodb://${address}/?directConnection=${directConnection}&retryWrites=false`;
  const limits = { serverSelectionTimeoutMS: 2_000, socketTimeoutMS: 2_000, heartbeatFrequencyMS: 1_000 };
  const client = clients.get(url) ?? new MongoClient(url, limits);
  clients.set(url, client);
  return client.connect();
}

/** Writes to the primary of a replica set of three, and reads from the member itself. */
export const connect: CustomConnector["connect"] = async ({ host, port }) => {
  const member = await clientOf(`${host}:${port}`, true);
  const valuesOf = (client: MongoClient) => client.db("load").collection<{ _id: string; value: string }>("values");
  const set = async (key: string, value: string, w: 1 | "majority") => {
    const values = valuesOf(await clientOf(`${host}:${port}`, false));
    await values.updateOne({ _id: key }, { $set: { value } }, { upsert: true, writeConcern: { w } });
  };
  const hello = () => member.db("admin").command({ hello: 1 });
  return {
    initiate: async () => {
      const members = [0, 1, 2].map((_id) => ({ _id, host: `${host.replace(/\d+/, String(_id))}:${port}` }));
      // The default timeouts of 10 s would need longer faults.
      const settings = { electionTimeoutMillis: 2_000, heartbeatTimeoutSecs: 1, heartbeatIntervalMillis: 500 };
      const replSetInitiate = { _id: "load", members, settings };
      try {
        await member.db("admin").command({ replSetInitiate });
      } catch (error) {
        if (!(error instanceof MongoServerError && error.code === alreadyInitialized)) throw error;
      }
      await set("ready", "", "majority"); // fails until there is a primary
    },
    role: async () => ((await hello()).isWritablePrimary ? "primary" : "other"),
    set: ({ key, value }) => set(key, value, 1),
    setMajority: ({ key, value }) => set(key, value, "majority"),
    get: async ({ key }) => (await valuesOf(member).findOne({ _id: key }))?.value ?? null,
  };
};
