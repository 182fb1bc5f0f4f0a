import { expect, test } from "vitest";
import { loadCommand } from "../../../cli/command-list.ts";
import { command } from "../../../cli/commands/study.ts";
import { Members } from "../../../library/connector.ts";
import type { MemberRequest } from "../../../workloads/core/exchange.ts";

test("--anew is a hidden alias of --restart", async () => {
  expect(command.helpInformation()).toContain("--restart");
  expect(command.helpInformation()).not.toContain("--anew");
  await command.action(() => undefined).parseAsync(["study.yaml", "--anew"], { from: "user" });
  expect(command.opts()).toMatchObject({ restart: true });
});

test("the old method names Members.ask and askOnly still work, even in a subclass that overrides the new method names", async () => {
  class UserMembers extends Members {
    override request(request: MemberRequest, remainingMs: () => number) {
      return this.ask(request, remainingMs);
    }
    override requestMember(ordinal: number, request: MemberRequest, limitMs: number) {
      return this.askOnly(ordinal, request, limitMs);
    }
  }
  const request: MemberRequest = { method: "GET", path: "/" };
  for (const members of [new Members([], 0), new UserMembers([], 0)]) {
    await expect(members.request(request, () => 0)).rejects.toThrow("the network has no members");
    await expect(members.requestMember(2, request, 100)).rejects.toThrow("there is no member 2");
    await members.close();
  }
});

test.each([
  ["compare", ["a", "--leave-out-invalid"], { excludeInvalid: true }],
  ["ui", ["--no-open"], { browser: false }],
  ["crd", ["--spelling", "seed"], { spelling: "seed" }],
  ["bisect", ["a", "--good", "a", "--bad", "b", "--most-runs", "9"], { mostRuns: 9 }],
])("%s accepts %j, which its help no longer lists", async (name, args, options) => {
  const renamed = await loadCommand(name);
  expect(renamed.helpInformation()).not.toContain(args.findLast((one) => one.startsWith("--")));
  await renamed.action(() => undefined).parseAsync(args, { from: "user" });
  expect(renamed.opts()).toMatchObject(options);
});
