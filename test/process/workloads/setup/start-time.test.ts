import { expect, test } from "vitest";
import { check, pod, punctual } from "../../../support/start-time.ts";

test("awaitStartTime waits until the start time before it returns", async () => {
  const time = Math.ceil(Date.now() / 1_000) + 1;
  await check([punctual, pod("member-boot-0", { boot: 990 })], time);
  expect(Math.round(Date.now() / 1_000)).toBeGreaterThanOrEqual(time);
});
