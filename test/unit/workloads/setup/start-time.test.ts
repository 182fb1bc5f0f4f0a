import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { chooseStartTime } from "../../../../workloads/setup/start-time.ts";
import { check, pod, punctual } from "../../../support/start-time.ts";

describe("choosing the start time", () => {
  async function choose(recorded: string | undefined) {
    const folder = await mkdtemp(join(tmpdir(), "orrery-start-time-"));
    onTestFinished(() => rm(folder, { recursive: true }));
    const file = join(folder, "time");
    const secrets: Record<string, unknown> = {};
    const kubernetes = {
      configMapValue: async () => recorded,
      hasSecret: async () => true,
      applySecret: async (_: string, name: string, data: object) => void Object.assign(secrets, { [name]: data }),
    };
    await chooseStartTime(kubernetes, { namespace: "n", startsInSeconds: 30, file }, () => 1_000_400);
    return { secrets, file };
  }

  test("chooses a new start time if the stored one comes from a failed setup attempt", async () => {
    const { secrets, file } = await choose(undefined);
    expect(secrets).toEqual({ "setup-start-time": { ORRERY_START_TIME: btoa("1031") } });
    expect(await readFile(file, "utf8")).toBe("1031\n");
  });

  test("does not change the start time if members may already be running with the files that setup generated", async () => {
    expect((await choose("inputs")).secrets).toEqual({});
  });
});

describe("checking the start time", () => {
  test("passes if every member container started in time, and ignores other containers and pods", async () => {
    const pods = [punctual, pod("member-boot-0", { boot: 1_000, shell: 1_005 }), pod("conductor", { main: 1_005 })];
    await expect(check(pods)).resolves.toBeUndefined();
  });

  test("reports the pod whose container started last, and the start delay that would have been sufficient", async () => {
    const pods = [pod("member-0", { member: 1_002 }), pod("member-boot-0", { boot: 990, second: 1_012 })];
    await expect(check(pods)).rejects.toThrow(
      /^2 pods missed .*member-boot-0 started 12 s late.* 42s .*--discard-data/,
    );
  });

  test.each([[[]], [[pod("member-boot-0", {})]], [[pod("member-boot-0", { boot: 990, second: undefined })]]])(
    "fails if a pod is missing or its containers are not all reported as running: %j",
    async (pods) => {
      await expect(check([punctual, ...pods])).rejects.toThrow(/member-boot-0 is not running/);
    },
  );

  test("fails without a start time", async () => {
    await expect(check([], Number.NaN)).rejects.toThrow(/holds no start time/);
  });
});
