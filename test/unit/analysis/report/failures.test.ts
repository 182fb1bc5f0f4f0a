import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { renderReport } from "../../../../analysis/report/html/run-page.ts";
import { renderSummary } from "../../../../analysis/report/terminal.ts";
import { workerResultSchema } from "../../../../schema/results/run-files.ts";
import type { Outcome } from "../../../../workloads/core/connector.ts";
import { EventLog } from "../../../../workloads/core/event-log.ts";
import { OperationStats } from "../../../../workloads/core/operation-stats.ts";
import { analyseSimulatedRun } from "../../../support/results/analysed-run.ts";

/** Returns the failure groups that a worker records for these failed operations. */
function recorded(failures: readonly Partial<Outcome>[], secrets: readonly string[] = []) {
  const recorder = new OperationStats(["put"], 0, 0, new EventLog(0, "run"), secrets);
  for (const failure of failures) {
    const outcome = { ok: false, code: "http_500", endpoint: 0, attempts: 1, ...failure };
    recorder.completed({ operation: "put", intendedUs: 1, sentUs: 1, completedUs: 2, outcome });
  }
  return recorder.finish(3).put?.failures ?? [];
}

test("error messages that differ only in IDs are grouped, and the most common group comes first", () => {
  const answer = (hash: string) => `{"error":{"message":"tx ${hash} is in cache"}}`;
  expect(recorded([{ code: "timeout" }, { answer: answer("0xA1") }, { answer: answer("0xB2") }])).toEqual([
    { code: "http_500", message: "tx 0xA1 is in cache", count: 2, example: answer("0xA1") },
    { code: "timeout", message: "", count: 1 },
  ]);
});

test("the message of an HTML error page is its text without tags", () => {
  expect(recorded([{ answer: "<html>\n<h1>Bad Gateway</h1><hr>nginx</html>" }])[0]?.message).toBe("Bad Gateway nginx");
});

test("the number and size of messages are bounded, and every failure is counted", () => {
  const groups = recorded(
    Array.from({ length: 200 }, (_, index) => ({ answer: `${"a".repeat(index)} ${"b".repeat(9_000)}` })),
  );
  expect(groups).toHaveLength(51);
  expect(groups[0]).toMatchObject({ message: "other messages", count: 150 });
  expect(JSON.stringify(groups).length).toBeLessThan(51 * 800);
});

test.each([
  "bad key open/sesame",
  "GET /?k=open%2Fsesame",
  "got Bearer abcHunter2xyz",
  '{"db_password": "a Hunter2"}',
  '{"error": "{\\"api_key\\":\\"Hunter2\\"}"}',
  "no route to postgres://user:Hunter2@db/x",
  "/v1?token=Hunter2&a=1",
])("secrets are removed from %s", (answer) => {
  const text = JSON.stringify(recorded([{ answer }], ["open/sesame"]));
  expect(text).toContain("[redacted]");
  expect(text).not.toMatch(/sesame|Hunter2/);
});

test("the terminal and HTML reports merge the failures of all workers and sanitize response bodies", async () => {
  const answer = "<script>alert()</script>\u001b[2J\u202e\nfull";
  const analysis = await analyseSimulatedRun(
    {
      killAtMs: null,
      editOperations: (operations) =>
        operations.map((operation) =>
          operation.operation === "put" ? { ...operation, outcome: "http_500" } : operation,
        ),
    },
    async (folder) => {
      for (const worker of ["0", "1"]) {
        const file = join(folder, "workers", worker, "worker.json");
        const result = workerResultSchema.parse(JSON.parse(await readFile(file, "utf8")));
        Object.assign(result.operations.put ?? {}, {
          failures: recorded([{ answer }, { answer }, { code: "timeout" }]),
        });
        await writeFile(file, JSON.stringify(result));
      }
    },
  );
  const terminal = renderSummary(analysis.summary, { color: false, width: 120 });
  expect(terminal).toContain(`Most common failures
- put, 4 × http_500: <script>alert()</script> full
    example answer: <script>alert()</script> full
- put, 2 × timeout: not completed within workload.timeout
- put, ${(analysis.summary.operations.put?.errors ?? 0) - 6} × other failures`);
  const report = renderReport(analysis);
  expect(report).toContain("http_500: &lt;script&gt;alert()&lt;/script&gt; full");
  expect(report).not.toContain("<script>");
});
