import { execFileSync } from "node:child_process";
import { describe, expect, test } from "vitest";
import { stringify } from "yaml";
import { containerOf, others, read } from "../../../support/custom-templates.ts";

describe("expressions that depend on per-pod values", () => {
  /** Runs the members' command as the kubelet would for one pod, and returns its output. */
  function outputOf(fields: object, ordinal: number): string {
    const { command = [], env } = containerOf(read(stringify(fields, { lineWidth: 0 })));
    const [program = "", ...args] = command.map((arg) => arg.replaceAll("$$", "$"));
    const variables = {
      ...env,
      PATH: process.env.PATH,
      ORRERY_ORDINAL: String(ordinal),
      ORRERY_POD: `member-${ordinal}`,
    };
    return execFileSync(program, args, { env: variables as NodeJS.ProcessEnv, encoding: "utf8" });
  }

  test("give each pod the list of the other members, in arguments and in variables", () => {
    const fields = { command: ["sh", "-c", 'echo "$0 $PEERS"'], args: [`--peers=${others}`], env: { PEERS: others } };
    expect(outputOf(fields, 0)).toBe("--peers=member-1,member-2 member-1,member-2\n");
    expect(outputOf(fields, 1)).toBe("--peers=member-0,member-2 member-0,member-2\n");
  });

  test("are computed by a wrapper shell script that passes the other arguments through unchanged", () => {
    const args = ["{int(ordinal) + 1}", "", "it's $HOME `id` *\\", "$$(ID)", "$(ID)-$(NONE)-$(QUOTE)", "{name}"];
    const env = { ID: "{int(ordinal) * 10}", QUOTE: "'; exit 1" };
    expect(outputOf({ command: ["printf", "[%s]"], args, env }, 2)).toBe(
      "[3][][it's $HOME `id` *\\][$(ID)][20-$(NONE)-'; exit 1][member-2]",
    );
  });
});
