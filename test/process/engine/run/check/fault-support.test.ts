import { expect, test } from "vitest";
import { baseExperiment } from "../../../../../analysis/fault-search/base-experiment.ts";
import { newStudyRecord } from "../../../../../engine/studies/study.ts";
import { searchOnArm } from "../../../../support/search-on-arm.ts";

test("a fault search with default settings omits disk faults on arm64 and warns about it, which changes the study's hash", async () => {
  const { written, study, warnings } = await searchOnArm("{for: 1m}");
  expect(baseExperiment(written.base.experiment, written.break).settings.prepareFor).toContain("disk");
  const { prepareFor } = baseExperiment(study.base.experiment, study.break).settings;
  expect(prepareFor).toMatch(/kill.*partition/s);
  expect(prepareFor).not.toContain("disk");
  expect(warnings).toEqual(["the search omits disk on this cluster: nodes are arm64; needed: amd64"]);
  expect(newStudyRecord(study, new Date()).omittedFaults).toEqual(["disk"]);
  expect(study.digest).not.toBe(written.digest);
});
