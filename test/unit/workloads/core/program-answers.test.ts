import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { AnswerInterpreter, parseAnswer } from "../../../../workloads/core/program/answers.ts";
import { codeOf, UserConnectorClient } from "../../../../workloads/custom/user-connector.ts";
import { caseCount } from "../../../support/slice.ts";

const runs = { numRuns: caseCount({ full: 20_000, slice: 1_000 }) };

/** Interprets the answers of one program in order, and returns what the driver takes each one for. */
function interpret(...answers: readonly object[]) {
  const interpreter = new AnswerInterpreter();
  return answers.map((answer) => {
    const written = parseAnswer(JSON.parse(JSON.stringify({ id: 1, ...answer })));
    return "violation" in written ? written : interpreter.interpret(written);
  });
}

const unset = fc.constantFrom(undefined, null, "", 0, false, []);
const emptyResult = fc.oneof(unset, fc.constantFrom({}, { height: 0, hash: "", txs: null }));
const realResult = fc.constantFrom("value", 7, true, ["a"], { height: 3, hash: "" });
const errorValue = fc.oneof(
  fc.string({ minLength: 1 }),
  fc.integer().filter((number) => number !== 0),
  fc.dictionary(fc.constantFrom("message", "code", "details"), fc.jsonValue()),
  fc.constantFrom(true, ["refused"]),
);
const errorCode = fc.oneof(fc.constantFrom("TimeoutError", "UNAVAILABLE", "java.io.IOException", 14, -32000, 503));
const otherFields = fc.record({
  noEffect: fc.constantFrom(undefined, null, false, true),
  transaction: fc.constantFrom(undefined, null, "", "0xab", 0, 12),
  sender: fc.constantFrom(undefined, null, "", "alice", 3),
});

describe("an answer of a program", () => {
  test("with an error or an error code is never a result, whatever its other fields and the earlier answers are", () => {
    const result = fc.oneof(emptyResult, realResult);
    const failure = fc.oneof(
      fc.record({ result, error: errorValue, code: fc.oneof(unset, fc.jsonValue()) }),
      fc.record({ result, error: unset, code: errorCode }),
      fc.record({ result: emptyResult, error: unset, code: fc.constantFrom("ECONNRESET", "busy", "5") }),
    );
    const earlier = fc.array(fc.record({ result: realResult, error: unset }), { maxLength: 2 });
    fc.assert(
      fc.property(earlier, failure, otherFields, (before, answer, others) => {
        expect(interpret(...before, { ...answer, ...others }).at(-1)).not.toHaveProperty("result");
      }),
      runs,
    );
  });

  test("without a result and with a usual error is a failed call, and does not end the run", () => {
    const failure = fc.record({ error: errorValue, code: fc.oneof(fc.constantFrom(null, "", 0), errorCode) });
    fc.assert(
      fc.property(failure, otherFields, (answer, others) => {
        expect(interpret({ ...answer, ...others })).toMatchObject([{ error: expect.stringMatching(/./s) }]);
      }),
      runs,
    );
  });

  test("is a result if the program writes the same unset fields into every success, in any order", () => {
    const style = fc.record({ error: unset, code: fc.constantFrom(undefined, null, "", 0, "0", "OK", 200) });
    const results = fc.array(fc.oneof(realResult, fc.constantFrom(null, "", 0, false, [])), { minLength: 1 });
    fc.assert(
      fc.property(style, otherFields, results, (fields, others, values) => {
        const answers = interpret(...values.map((result) => ({ ...fields, ...others, result })));
        expect(answers).toMatchObject(values.map((result) => ({ result })));
      }),
      runs,
    );
  });

  test("of any shape is interpreted or refused with the name of a field", () => {
    const fields = fc.constantFrom("result", "error", "code", "noEffect", "transaction", "sender");
    fc.assert(
      fc.property(fc.dictionary(fields, fc.jsonValue()), (written) => {
        const [answer = {}] = interpret(written);
        if ("violation" in answer)
          expect(answer.violation).toMatch(/`(result|error|code|noEffect|transaction|sender)`/);
        else expect("result" in answer).not.toBe("error" in answer);
      }),
      runs,
    );
  });

  test.each([
    { result: "0xab", code: "COMMITTED" },
    { result: "value", error: "", code: "NO_ERROR" },
    { result: null, error: "", code: "not_found" },
    { result: null, code: "KeyNotFound" },
    { result: null, code: "absent" },
  ])("%j stays a result, as in earlier versions", (answer) => {
    expect(interpret(answer)).toMatchObject([{ result: answer.result }]);
  });

  test.each(["", null])("with only the error %j is a failure if the program's successes have no error", (error) => {
    expect(interpret({ result: "ok" }, { result: null, error }, { result: null })).toMatchObject([
      { result: "ok" },
      { error: "" },
      { result: null },
    ]);
    expect(interpret({ result: null, error }, { result: "ok" }).at(-1)).toEqual({
      violation: expect.stringMatching(/may have been a failure; every failure needs a message or a `code`/),
    });
  });

  test.each([
    [{ error: "14 UNAVAILABLE: ", code: 14 }, "unavailable"],
    [{ error: { code: 8, message: "8 RESOURCE_EXHAUSTED: full" } }, "resource_exhausted"],
    [{ error: { code: -32000, message: "nonce too low" } }, "error_-32000"],
    [{ result: null, error: "", code: "TimeoutError" }, "timeouterror"],
    [{ error: "READONLY replica", code: 0 }, "readonly"],
    [{ error: {} }, "failed"],
  ])("%j has the label %s", (written, label) => {
    const labels = interpret(written).map((one) => "error" in one && codeOf({ code: one.code, message: one.error }));
    expect(labels).toEqual([label]);
  });

  test("can name its transaction and sender by numbers", () => {
    expect(interpret({ result: "ok", transaction: 12, sender: 0 }, { error: "full", transaction: 0 })).toMatchObject([
      { transaction: "12", sender: "0" },
      { transaction: undefined },
    ]);
  });
});

describe("a connector module", () => {
  const member = { host: "member-0", port: 1, ports: {}, ordinal: 0, worker: 0, workers: 1, conductor: false };
  const values = { key: "k", value: "" };
  const clientWith = (get: () => unknown) => {
    const instance = Promise.resolve({ connect: () => ({ get }) });
    return new UserConnectorClient(member, { instance: () => instance, discard: () => undefined });
  };
  const call = (get: () => unknown) => clientWith(get).call("get", values, new AbortController().signal);

  test("fails its call with a label and a message, whatever it throws", async () => {
    const anything = fc.anything({ withBigInt: true, withNullPrototype: true, withMap: true, withTypedArray: true });
    const withCode = anything.map((code) => Object.assign(new Error(), { code }));
    await fc.assert(
      fc.asyncProperty(fc.oneof(anything, withCode, fc.constant(Symbol("closed"))), async (thrown) => {
        const get = () => Promise.reject(thrown);
        const text = expect.stringMatching(/./s);
        expect(await call(get)).toMatchObject({ kind: "failure", code: text, message: text, sent: true });
        await expect(clientWith(get).invoke("get", values, new AbortController().signal)).rejects.toBeInstanceOf(Error);
      }),
      { numRuns: 300 },
    );
  });

  test("can throw a plain object with the fields of an error", async () => {
    const thrown = { code: 14, message: "14 UNAVAILABLE: down", noEffect: true, transaction: 12 };
    expect(await call(() => Promise.reject(thrown))).toEqual({
      kind: "failure",
      code: "unavailable",
      message: "14 UNAVAILABLE: down",
      sent: false,
      transaction: "12",
    });
  });

  test("fails its call if it returns an Error", async () => {
    expect(await call(() => new Error("closed"))).toMatchObject({ kind: "failure", code: "closed" });
  });
});
