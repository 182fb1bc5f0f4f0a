import { readFile } from "node:fs/promises";
import { beforeAll, describe, expect, test } from "vitest";
import { z } from "zod";
import { execute } from "../../support/cli.ts";
import { recorded, recordedPath, releases } from "../../support/releases.ts";

const commandSchema = z.object({
  arguments: z.array(z.string()),
  options: z.array(z.string()),
  get commands() {
    return z.record(z.string(), commandSchema);
  },
});
type CommandShape = z.output<typeof commandSchema>;
const fieldsSchema = z.array(z.string());

/** Returns a description of the current code's interface, in the format that was recorded for each release. */
async function describeCurrent<Schema extends z.ZodType>(topic: string, schema: Schema): Promise<z.output<Schema>> {
  const { code, stdout, stderr } = await execute(process.execPath, ["scripts/release/ask-checkout.ts", ".", topic]);
  expect(code, stderr).toBe(0);
  return schema.parse(JSON.parse(stdout));
}

/** Returns the commands, options and arguments that changed so that a command line valid for `before` now fails. */
function breakingChanges(before: CommandShape, now: CommandShape | undefined, name: string): string[] {
  if (now === undefined) return [name];
  const options = before.options.filter(
    (option) => !now.options.some((candidate) => isOptionCompatible(candidate, option)),
  );
  const isBroken = (argument: string, index: number) => !isArgumentCompatible(now.arguments[index], argument);
  const required = now.arguments.slice(before.arguments.length).filter((argument) => argument.startsWith("<"));
  return [
    ...[...options, ...before.arguments.filter(isBroken), ...required].map((usage) => `${name} ${usage}`),
    ...Object.entries(before.commands).flatMap(([verb, command]) =>
      breakingChanges(command, now.commands[verb], `${name} ${verb}`),
    ),
  ];
}

/** Returns true if an option keeps all its names and accepts at least as many values. */
function isOptionCompatible(now: string, before: string): boolean {
  const names = (flags: string): readonly string[] => flags.match(/(?<=^|[ ,])--?[\w-]+/g) ?? [];
  const values = (flags: string) => /(\.\.\.)?[\]>]$/.exec(flags)?.[0].length ?? 0;
  return names(before).every((name) => names(now).includes(name)) && values(now) >= values(before);
}

/** Returns true if an argument still exists, stays optional if it was optional, and accepts at least as many values. */
const isArgumentCompatible = (now: string | undefined, before: string): boolean =>
  now !== undefined &&
  (now.startsWith("[") || before.startsWith("<")) &&
  (now.includes("...") || !before.includes("..."));

/**
 * Lists the columns that a documentation page describes, each with its table and type. For metrics and summary
 * fields, the page gives a description instead of a type. Only their names are listed, as descriptions may change.
 */
function columnsIn(page: string): string[] {
  let table = "";
  return page.split("\n").flatMap((line) => {
    const [, column, type = ""] = /^\| `(\w+)` \| ([^|]+) \|/.exec(line) ?? [];
    if (column !== undefined) return [/^[A-Z][A-Z\d_ ()]+$/.test(type) ? `${table} ${column} ${type}` : column];
    table = /^###? (\w+)|^`([^`]+\.parquet)`, /.exec(line)?.slice(1).join("") ?? table;
    return [];
  });
}

describe("backward compatibility of the public interface", () => {
  let commands: CommandShape;
  let fields: readonly string[];
  let columns: readonly string[];

  beforeAll(async () => {
    commands = await describeCurrent("commands", commandSchema);
    fields = await describeCurrent("summary", fieldsSchema);
    const pages = ["docs/reference/results.md", "docs/reference/results-reference.md"].map((page) =>
      readFile(page, "utf8"),
    );
    columns = (await Promise.all(pages)).flatMap(columnsIn);
  }, 600_000); // The hook starts two processes, which can take minutes on a busy machine.

  test.each(releases)("keeps the commands and flags of release %s", async (release) => {
    expect(breakingChanges(await recorded(release, "commands.json", commandSchema), commands, "orrery")).toEqual([]);
  });

  test.each(releases)("keeps the summary.json fields of release %s", async (release) => {
    const before = await recorded(release, "summary-fields.json", fieldsSchema);
    expect(before.length).toBeGreaterThan(0);
    expect(fields).toEqual(expect.arrayContaining(before));
  });

  test.each(releases)("keeps the Parquet and SQL columns of release %s", async (release) => {
    const before = columnsIn(await readFile(recordedPath(release, "results.md"), "utf8"));
    expect(before).toContain("events latency_us BIGINT");
    expect(before).toContain("workers/<i>/events.parquet intended_us INT64");
    expect(columns).toEqual(expect.arrayContaining(before));
  });
});
