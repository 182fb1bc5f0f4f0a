import { expect, test } from "vitest";
import { z } from "zod";
import type { DriverWorker, RecordingChecker } from "../../../../workloads/core/recorder.ts";
import { startRecorders } from "../../../../workloads/core/recorders.ts";

test("observations with undefined fields are stored as JSON without those fields", async () => {
  const observations = { leaders: undefined, operations: [{ name: "put", pod: undefined }] };
  const checker = { name: "mine", record: () => ({ finish: () => ({ observations }) }) } as unknown as RecordingChecker;
  const { result } = await (await startRecorders([checker], { spec: {} } as DriverWorker)).finish();
  expect(z.json().parse(result)).toEqual({ observations: { mine: { operations: [{ name: "put" }] } } });
});
