import { expect, test } from "vitest";
import { renderReport } from "../../../../analysis/report/html/run-page.ts";
import { renderMarkdown } from "../../../../analysis/report/markdown.ts";
import { analyseCorpusRun } from "../../../support/verdicts/corpus.ts";

const markdownOf = async (name: string) => renderMarkdown((await analyseCorpusRun(name)).summary);

test("the key figures show finality instead of the latency of a mempool, and the table shows both", async () => {
  const text = await markdownOf("recovery-phase/stutter");
  expect(text).toMatch(/\*\*28\.\d s\*\* send finality p99/);
  expect(text).not.toContain("send p99");
  expect(text).toMatch(/\| send \|.* 41\.4 ms .*\n\| send finality \|.* 28\.\d s /);
});

test("a chain that halted for good is not called undisturbed or fast, although its mempool accepted every write", async () => {
  const text = await markdownOf("liveness/slow-resume");
  expect(text).toContain("| 82.2 s | halted | 276 ms | +11.5 s | not recovered |");
  expect(text).toContain("no block became final for the remaining 82.2 s; writes were still acknowledged");
  expect(text).toContain("**not final** send finality p50");
});

test("the recovery from a halt lasts until the next final block", async () => {
  expect(await markdownOf("liveness/cometbft-heartbeat")).toContain("| +18.9 s | 3.14 s |");
});

test("the participation chart shows no signatures during a halt", async () => {
  const page = renderReport(await analyseCorpusRun("card-cometbft/split"));
  const chart = /<h3>Participation of the validators.*?<\/figure>/s.exec(page)?.[0] ?? "";
  const barsAtCenter = (color: string) => {
    const path = new RegExp(`<path fill="var\\(--${color}\\)" d="([^"]*)`).exec(chart)?.[1] ?? "";
    return [...path.matchAll(/M(\d+) \d+H(\d+)/g)].filter(([, from, to]) => Number(from) < 500 && Number(to) > 500)
      .length;
  };
  expect({ signed: barsAtCenter("rate-3"), paused: barsAtCenter("heat-2") }).toEqual({ signed: 0, paused: 4 });
});
