import { expect, test } from "vitest";
import { createReporter, type ProgressEvent } from "../../../../engine/events.ts";
import { Redaction, withRedaction } from "../../../../engine/redaction/redacted-session.ts";
import { StartupFailure } from "../../../../engine/run/deploy/startup-failure.ts";
import { redactedJournal } from "../../../../engine/run/journal/journal.ts";
import { sessionOf } from "../../../../engine/session.ts";
import { stubApiServer } from "../../../support/stubs/https-server.ts";

/** Returns a session, and a namespace that has one Secret with the current `values`. */
async function network(values: string[], status = 200) {
  const events: ProgressEvent[] = [];
  const requests: string[] = [];
  const config = await stubApiServer(({ url = "" }, response) => {
    requests.push(url);
    const items = [{ metadata: { name: "secret-0" }, data: { ...values.map((value) => btoa(value)) } }];
    response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify({ items }));
  });
  const session = sessionOf(createReporter((event) => void events.push(event)));
  return { session, place: { config, namespace: "orrery-kv" }, events, requests };
}

test("events keep their order, and a warning has no value of a Secret that the deployment has just created", async () => {
  const values: string[] = [];
  const { session, place, events } = await network(values);
  await withRedaction(session, place, async ({ reporter, redaction }) => {
    reporter.info("deploying");
    await redaction.flush();
    values.push("Canary-1");
    reporter.warn("member-0 cannot start: wrong password Canary-1");
    reporter.live("waiting for Canary-1");
  });
  expect(events).toEqual([
    { type: "message", text: "deploying" },
    { type: "warning", text: "member-0 cannot start: wrong password 5ec2e75e" },
    { type: "activity", text: "waiting for 5ec2e75e" },
  ]);
});

test("the error of a deployment is redacted, and keeps its class", async () => {
  const { session, place } = await network(["Canary-1"]);
  const failed = withRedaction(session, place, () => Promise.reject(new StartupFailure("it logged Canary-1")));
  await expect(failed).rejects.toThrow(new StartupFailure("it logged 5ec2e75e"));
});

test("the progress of a load sends no further request", async () => {
  const { session, place, events, requests } = await network(["Canary-1"]);
  await withRedaction(session, place, async ({ reporter }) => {
    for (let second = 0; second < 100; second += 1) reporter.emit({ type: "load", run: "r1", text: "Canary-1" });
  });
  expect(events).toEqual(Array(100).fill({ type: "load", run: "r1", text: "5ec2e75e" }));
  expect(requests).toHaveLength(1);
});

test("a value in the experiment file is public", async () => {
  const { session, place, events } = await network(["testnet"]);
  const loaded = { source: "name: testnet" };
  await withRedaction({ ...session, loaded }, place, async ({ reporter }) => reporter.info("testnet is ready"));
  expect(events).toEqual([{ type: "message", text: "testnet is ready" }]);
});

test("a user who may not list Secrets still gets the messages", async () => {
  const { session, place, events } = await network([], 403);
  await withRedaction(session, place, async ({ reporter }) => reporter.warn("member-0 cannot start"));
  expect(events).toEqual([{ type: "warning", text: "member-0 cannot start" }]);
});

test("the journal, which the web UI shows, gets redacted entries", async () => {
  const written: object[] = [];
  const write = (entry: object) => void written.push(entry);
  const redaction = new Redaction(async () => ["Canary-1"]);
  const journal = redactedJournal({ note: write, reporter: createReporter(write), close: () => {} }, redaction);
  journal.note({ ended: { pod: "member-0", how: "Error", lines: "panic: Canary-1" } });
  journal.reporter.warn("Canary-1");
  await redaction.flush();
  expect(written).toEqual([
    { ended: { pod: "member-0", how: "Error", lines: "panic: 5ec2e75e" } },
    { type: "warning", text: "5ec2e75e" },
  ]);
});
