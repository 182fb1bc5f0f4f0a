/** Mutates every leaf of the recorded responses of real nodes at one of three members. */
import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { presetNamed } from "../../../../schema/presets/registry.ts";
import { matchesAnyField } from "../../../../workloads/core/json-difference.ts";
import { judgeReplay, type Mutation, type Recording, readRecording } from "../../../support/chains/recorded-answers.ts";
import { sliceOf } from "../../../support/slice.ts";

/** The member answers correctly before this time, so that it has served the data once. */
const fromMs = 3_000;

/** The two forms of a block are different responses. */
const responseOf = (method: string, params: unknown): string =>
  Object(params)[1] === true ? `${method} in full` : method;

/** Replaces each leaf of a result. Its path has no list indexes. */
function mapLeaves(value: unknown, change: (leaf: unknown, path: string) => unknown, path = ""): unknown {
  if (Array.isArray(value) && value.length > 0) return value.map((item) => mapLeaves(item, change, path));
  if (typeof value !== "object" || value === null || Object.keys(value).length === 0) return change(value, path);
  return Object.fromEntries(
    Object.entries(value).map(([key, inner]) => [key, mapLeaves(inner, change, `${path}.${key}`)]),
  );
}

function changed(leaf: unknown): unknown {
  if (typeof leaf === "boolean") return !leaf;
  if (typeof leaf === "number") return leaf + 1_000;
  if (typeof leaf !== "string") return Array.isArray(leaf) ? ["0x1"] : "0x1";
  if (/^\d+$/.test(leaf)) return String(BigInt(leaf) + 1_000n);
  return /^0x[\da-f]+$/.test(leaf)
    ? `0x${(BigInt(leaf) + 1_000n).toString(16).padStart(leaf.length - 2, "0")}`
    : `${leaf}00`;
}

const rarest = (values: readonly unknown[]): unknown =>
  [...Map.groupBy(values, (value) => value)].sort(([, one], [, other]) => one.length - other.length)[0]?.[0];

interface Case {
  readonly response: string;
  readonly path: string;
  readonly kind: "changed" | "null" | "frozen";
  readonly replace: (leaf: unknown) => unknown;
}

/** Returns the mutations that change something. A leaf with one value cannot be frozen. */
function casesOf({ results }: Recording): Case[] {
  const leaves = new Map<string, { response: string; path: string; values: unknown[] }>();
  for (const [request, result] of results) {
    const [method, params] = JSON.parse(request);
    const response = responseOf(method, params);
    if (Array.isArray(result) && result.length === 0) continue;
    mapLeaves(result, (leaf, path) => {
      const known = leaves.get(response + path) ?? { response, path, values: [] };
      leaves.set(response + path, known);
      return known.values.push(leaf);
    });
  }
  return [...leaves.values()].flatMap(({ response, path, values }): Case[] => {
    const isHead = response === "eth_blockNumber" || path.endsWith("latest_block_height");
    const varies = isHead || new Set(values.map((value) => JSON.stringify(value))).size > 1;
    const hasContent = values.some((value) => value !== null && JSON.stringify(value) !== "[]");
    // An index that is frozen at its usual value would still be correct in most blocks.
    let frozen: { readonly leaf: unknown } | undefined = path.endsWith("Index") ? { leaf: rarest(values) } : undefined;
    const freeze = (leaf: unknown): unknown => {
      frozen ??= { leaf };
      return frozen.leaf;
    };
    return [
      { response, path, kind: "changed", replace: changed },
      ...(hasContent ? [{ response, path, kind: "null", replace: () => null } as const] : []),
      ...(varies ? [{ response, path, kind: "frozen", replace: freeze } as const] : []),
    ];
  });
}

const mutationOf =
  ({ response, path, replace }: Case): Mutation =>
  (method, params, result, atMs) =>
    atMs < fromMs || result === null || responseOf(method, params) !== response
      ? result
      : mapLeaves(result, (leaf, at) => (at === path ? replace(leaf) : leaf));

/** The documented exceptions besides the fields that may differ. */
const describesNode = ({ response, path }: Case): boolean =>
  response === "status" && !path.endsWith("latest_block_height");
/** These make the run invalid. They cannot be distinguished from pruned state, or from a wrong `chain` section. */
function isInconclusive({ response, path, kind }: Case): boolean {
  const state = ["eth_getBalance", "eth_getTransactionCount", "eth_call"];
  return kind === "null" ? state.includes(response) : kind === "frozen" && path === ".block_id.hash";
}

describe.each(["evm", "cometbft"] as const)("recorded answers for the %s preset", (preset) => {
  const recording = readRecording(preset);
  const mayDiffer = matchesAnyField(presetNamed(preset)?.mayDiffer ?? []);
  const isListed = (one: Case): boolean => {
    const keys = [one.response, ...one.path.split(".").slice(1)];
    return describesNode(one) || keys.some((_, index) => mayDiffer(keys.slice(0, index + 1)));
  };
  const cases = casesOf(recording).filter((one) => !isListed(one));

  test("pass if no member changes them", async () => {
    const { verdict, texts } = await judgeReplay(preset, recording, (_method, _params, result) => result);
    expect(verdict, texts.join("\n")).toBe("pass");
    expect(cases.length).toBeGreaterThan(80);
  });

  test.each(sliceOf(cases, 12))("do not pass if $response $path is $kind at one member", async (one) => {
    const { verdict, texts } = await judgeReplay(preset, recording, mutationOf(one));
    expect(verdict, texts.join("\n")).toBe(isInconclusive(one) ? "invalid" : "fail");
  });

  test("may differ only in fields that the documentation lists", () => {
    const page = readFileSync("docs/reference/state.md", "utf8");
    expect(
      [...(presetNamed(preset)?.mayDiffer ?? []), "status"].filter((field) => !page.includes(`\`${field}\``)),
    ).toEqual([]);
  });
});
