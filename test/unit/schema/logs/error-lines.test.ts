import { expect, test } from "vitest";
import { ErrorLineFinder } from "../../../../schema/logs/error-lines.ts";

function find(log: string, stepMs = 0) {
  const finder = new ErrorLineFinder();
  for (const [index, text] of log.split("\n").entries()) finder.add(index * stepMs, text);
  return finder.line;
}

test.each([
  ["panic: nil map", `\npanic({0x1})\n${"errors.Wrap(err)\n".repeat(20_000)}`],
  ["fatal error: concurrent map writes", "runtime.fatal({0x1})"],
  ["thread 'main' panicked at 'bad root', src/a.rs:1:2", "thread 'b' panicked at 'PoisonError', src/b.rs:1:2"],
  ['Exception in thread "main" java.lang.IllegalStateException: x', "\tat a.Error.run(A.java:1)"],
  ["TypeError: x is not a function", "    at onError (/a.js:1:2)\n\nNode.js v24.1.0"],
  ["node: db.c:7: open: Assertion `fd > 0' failed.", "Aborted (core dumped)"],
])("finds the panic %s", (text, rest) => {
  expect(find(`ERROR peer left\n${text}\n${rest}`)).toMatchObject({ text, severity: "panic" });
});

test.each([
  [
    "thread 'main' (7) panicked at a.rs:1:2:\nbad root\nnote: x",
    "thread 'main' (7) panicked at a.rs:1:2: bad root",
    "panic",
  ],
  ["terminate called after throwing 'E'\n  what(): x", "terminate called after throwing 'E' what(): x", "panic"],
  ['Traceback (most recent call last):\n  File "a.py"\n    raise Bad(1)\nBad: 1\nbye', "Bad: 1", "panic"],
  ["\u001b[31mFatal: incompatible database\u001b[0m\nERROR closed", "Fatal: incompatible database", "fatal"],
  ['{"level":"fatal","msg":"x"}\nbye', '{"level":"fatal","msg":"x"}', "fatal"],
  ["ERR one\nERR two\nbye", "ERR two", "error"],
  ["http: panic serving 10.0.0.1\nbye\n", "bye", "other"],
])("selects the line of %j", (log, text, severity) => {
  expect(find(log)).toMatchObject({ text, severity });
});

test("ignores a panic that the program survived", () => {
  expect(find("panic: old\nFatal: new", 10_000)?.text).toBe("Fatal: new");
  expect(find("panic: old\nworking\nbye", 20_000)?.text).toBe("bye");
});
