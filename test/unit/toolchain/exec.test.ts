import { expect, test } from "vitest";
import { finalErrorIn } from "../../../toolchain/exec.ts";

test.each([
  [
    "an error that quotes a truncated page",
    'buildah pull exited with 125:\nlevel=warning msg="retrying"\nError: reading manifest 1: StatusCode: 404, <!DOCTYPE HTML>\n<html lang="en">\n    <head>\n      ...\n',
    "Error: reading manifest 1: StatusCode: 404, ...",
  ],
  [
    "the text of a proxy's page",
    "Error response from daemon: status 403: <html>\n<style>\np {color: red}\n</style>\n<h1>Blocked</h1>\n<p>Ask <admin></p>\n</html>",
    "Error response from daemon: status 403: Blocked Ask <admin>",
  ],
  ["the last line of other output", "Pulling 1 of 2\nconnection refused\n", "connection refused"],
  ["the start of a long error", `Error: denied\n${"x".repeat(5_000)}`, `Error: denied ${"x".repeat(586)}…`],
])("finalErrorIn keeps %s", (_, output, error) => {
  expect(finalErrorIn(output)).toBe(error);
});
