import { expect, test } from "vitest";
import { ExpressionLanguage } from "../../../../schema/expressions/templates.ts";

const language = new ExpressionLanguage({ json: "dyn" });
const evaluate = (text: string, json: unknown) => () => language.compile(text, "list")({ json });

test.each([
  [
    "json.commit.map(vote, vote.address)",
    { commit: [{ address: "a" }, null] },
    "json.commit[1] is null; skip such elements with .filter(vote, vote != null)",
  ],
  [
    "json.commit.filter(v, v.key.type == 'x').map(v, v.address)",
    { commit: [{ key: null }] },
    "json.commit[0].key is null; skip such elements with .filter(v, v.key != null)",
  ],
  ["json.result.block.txs", { result: { block: null } }, "json.result.block is null, so it has no txs"],
  ["json.rounds[0].votes", { rounds: [null] }, "json.rounds[0] is null, so it has no votes"],
])("the error of %s names the value that is null", (text, json, message) => {
  expect(evaluate(text, json)).toThrow(new Error(message));
});

test.each([
  ["json.result.address", { result: {} }],
  ["json.commit.map(vote, vote == null ? '' : vote.address)", { commit: [null, {}] }],
  ["json.rounds.map(round, round.votes.map(vote, vote.address))", { rounds: [{ votes: [{}] }] }],
])("the error of %s does not blame null for a missing field", (text, json) => {
  expect(evaluate(text, json)).toThrow("No such key: address");
});
