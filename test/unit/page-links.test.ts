import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { sourceFiles } from "../support/source-files.ts";

const pages = sourceFiles("**/*.md");

/** Returns the heading anchors that GitHub generates for a page. */
function anchorsOf(page: string): string[] {
  const text = readFileSync(page, "utf8").replaceAll(/^```.*?^```/gms, "");
  return [...text.matchAll(/^#+ (.*)$/gm)].map(([, title = ""]) =>
    title
      .toLowerCase()
      .replaceAll(/[^\p{L}\d_ -]/gu, "")
      .replaceAll(" ", "-"),
  );
}

test.each(pages)("%s has no broken relative links", (page) => {
  const links = [...readFileSync(page, "utf8").matchAll(/\]\((?![a-z]+:)([^)\s#]*)#?([^)\s]*)\)/g)];
  const broken = links.filter(([, path = "", anchor = ""]) => {
    const target = path === "" ? page : join(dirname(page), path);
    return !existsSync(target) || (anchor !== "" && !anchorsOf(target).includes(anchor));
  });
  expect(broken.map(([link]) => link)).toEqual([]);
});

test("the index of the manual lists every page", () => {
  const index = readFileSync("docs/README.md", "utf8");
  const manual = pages.filter((page) => /^docs\/(?!README|decisions\/|reference\/fields\/)/.test(page));
  expect(manual.length).toBeGreaterThan(40);
  expect(manual.filter((page) => !index.includes(`(${page.slice("docs/".length)})`))).toEqual([]);
});
