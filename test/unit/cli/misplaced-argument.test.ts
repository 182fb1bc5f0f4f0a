import { expect, test } from "vitest";
import { misplacedArgumentHint } from "../../../cli/misplaced-argument.ts";

const results = "test/releases/2e940c9/results";
const run = "released-kv/20270104-160354";

test.each([
  ["logs", "member-0", "`orrery logs <run> --member member-0`"],
  ["status", "member-0", "`orrery pods member-0`"],
  ["report", "examples/custom-redis.yaml", "`orrery report redis`"],
  ["study", "examples/kv.yaml", "`orrery run examples/kv.yaml`"],
  ["exec", "examples/kv.yaml", "`orrery pods -e examples/kv.yaml`"],
  ["pods", "released-kv", "`orrery pods -e released-kv`"],
  ["run", run, `\`orrery report ${run}\``],
  ["run", "examples/kv", "`orrery run examples/kv.yaml`"],
  ["check", "cometbft.yaml", "`orrery new cometbft`"],
  ["check", "examples/chart", "`orrery new examples/chart`"],
])("`%s %s` suggests %s", async (command, argument, suggestion) => {
  expect(await misplacedArgumentHint(command, argument, results)).toContain(suggestion);
});

test.each([
  ["run", "examples/kv.yaml"],
  ["run", "nowhere.yaml"],
  ["study", "examples/study-kv.yaml"],
  ["logs", run],
  ["logs", "released-kv"],
  ["logs", "package.json"],
  ["exec", "member-9"],
  ["run", "examples/kv.yaml/below-a-file"],
])("`%s %s` gets no suggestion", async (command, argument) => {
  expect(await misplacedArgumentHint(command, argument, results)).toBeUndefined();
});
