import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { FeedDelivery, MemberFeed } from "../../../../workloads/core/connector.ts";
import { followFeed } from "../../../../workloads/kv/feed.ts";
import { type StubMember, startStubNetwork } from "../../../support/stubs/stub-kv.ts";

const until = (condition: () => boolean) => vi.waitUntil(condition, { interval: 1, timeout: 20_000 });

let members: StubMember[];

beforeEach(async () => {
  members = await startStubNetwork(2);
});

afterEach(async () => {
  await Promise.all(members.map((member) => member.stop()));
});

function memberAt(ordinal: number): StubMember {
  const member = members[ordinal];
  if (member === undefined) {
    throw new Error(`no member ${ordinal}`);
  }
  return member;
}

/** A feed that records each delivery as a string. */
class RecordingFeed implements MemberFeed {
  readonly endpoint;
  cursor: string | null = null;
  readonly deliveries: string[] = [];

  constructor(member: StubMember) {
    this.endpoint = member.endpoint;
  }

  delivered(deliver: (delivery: FeedDelivery) => void): void {
    deliver({
      opened: (isComplete) => this.deliveries.push(isComplete ? "whole" : "opened"),
      seen: (event, memberUs, replayed) => {
        expect(memberUs).toBeGreaterThan(1.6e15);
        this.deliveries.push(`${event}${replayed ? " replayed" : ""}`);
      },
      caughtUp: (covers, replayed) => {
        const upTo = [9, 8, 7, 6, 5, 4, 3, 2, 1, 0].find((index) => covers(String(index)));
        this.deliveries.push(`up to ${upTo}${replayed ? " replayed" : ""}`);
      },
      reached: (cursor) => {
        this.cursor = cursor;
      },
    });
  }
}

const put = async (member: StubMember, key: string): Promise<void> => {
  const response = await fetch(`${member.endpoint.url}/kv/${key}`, { method: "PUT", body: "v" });
  expect(response.status).toBe(200);
};

test("the feed reports the member's position, then the writes of all members under the key prefix", async () => {
  const feed = new RecordingFeed(memberAt(1));
  await put(memberAt(0), "w0-old");
  const stop = new AbortController();
  const following = followFeed(feed, "w0-", stop.signal).catch((error: Error) => error.name);
  await until(() => feed.deliveries.length === 2);
  await put(memberAt(0), "w0-a");
  await put(memberAt(0), "w1-b");
  await put(memberAt(1), "w0-c");
  await until(() => feed.deliveries.length === 4);
  expect(feed.deliveries).toEqual(["whole", "up to 1 replayed", "2", "4"]);
  expect(feed.cursor).toBe("4");
  stop.abort();
  expect(await following).toBe("AbortError");
});

test("an interrupted feed throws with the reason, and the next stream resumes from the cursor", async () => {
  const member = memberAt(0);
  const feed = new RecordingFeed(member);
  const stop = new AbortController();
  const first = followFeed(feed, "", stop.signal);
  const failed = expect(first).rejects.toThrow("too_slow: said the test");
  await until(() => feed.deliveries.length === 2);
  await put(member, "a");
  await until(() => feed.deliveries.includes("1"));
  member.feed.end("too_slow");
  await failed;
  await put(member, "b");
  const second = followFeed(feed, "", stop.signal).catch(() => undefined);
  await until(() => feed.deliveries.includes("2 replayed"));
  await put(member, "c");
  await until(() => feed.deliveries.includes("3"));
  expect(feed.deliveries).toEqual(["whole", "up to 0 replayed", "1", "whole", "up to 1 replayed", "2 replayed", "3"]);
  expect(member.feed.queries).toEqual(["prefix=", "prefix=&after=1"]);
  stop.abort();
  await second;
});

test("throws a descriptive error if the member is down, returns status 503 or sends invalid JSON", async () => {
  const signal = AbortSignal.timeout(20_000);
  const unreachable = new RecordingFeed(memberAt(0));
  await memberAt(0).stop();
  await expect(followFeed(unreachable, "", signal)).rejects.toMatchObject({ code: "ECONNREFUSED" });
  const member = memberAt(1);
  const other = new RecordingFeed(member);
  member.feed.handle = (_, response) => void response.writeHead(503).end('{"code":"shutting_down"}');
  await expect(followFeed(other, "", signal)).rejects.toThrow('returned 503 {"code":"shutting_down"}');
  member.feed.handle = (_, response) => void response.writeHead(200).end("<html>\n");
  await expect(followFeed(other, "", signal)).rejects.toThrow(/JSON/);
});
