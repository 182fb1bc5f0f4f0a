import { globSync, statSync } from "node:fs";
import { expect, test } from "vitest";
import { archiveOf, corpusFolder, judgeArchive, readCorpusTable } from "../../../support/verdicts/corpus.ts";

const rows = Object.entries(readCorpusTable());

for (const [name, { right, knownWrong, properties, reason }] of rows) {
  const title =
    knownWrong === undefined
      ? `${name} gets the verdict ${right}`
      : `expected failure: ${name} gets the verdict ${knownWrong} instead of ${right}`;
  test(title, async () => {
    expect(await judgeArchive(archiveOf(name)), `${right} is right: ${reason}`).toEqual({
      verdict: knownWrong ?? right,
      properties,
    });
  });
}

test("the table lists every archive of the corpus, and they take less than 15 MB", () => {
  const archives = globSync(`${corpusFolder}/**/*.tar.gz`);
  expect(archives.sort()).toEqual(rows.map(([name]) => archiveOf(name)).sort());
  expect(archives.reduce((bytes, file) => bytes + statSync(file).size, 0)).toBeLessThan(15e6);
});
