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

/** The code of today describes itself as that of a release did when it was recorded. */
async function today<Schema extends z.ZodType>(question: string, schema: Schema): Promise<z.output<Schema>> {
  const { code, stdout, stderr } = await execute(process.execPath, ["scripts/release/ask-checkout.ts", ".", question]);
  expect(code, stderr).toBe(0);
  return schema.parse(JSON.parse(stdout));
}

/** Calls that were possible before and are not now. */
function lostCalls(before: CommandShape, now: CommandShape | undefined, name: string): string[] {
  if (now === undefined) return [name];
  const options = before.options.filter((option) => !now.options.some((one) => takesAll(one, option)));
  const isLost = (argument: string, index: number) => !takesArgument(now.arguments[index], argument);
  const required = now.arguments.slice(before.arguments.length).filter((argument) => argument.startsWith("<"));
  return [
    ...[...options, ...before.arguments.filter(isLost), ...required].map((what) => `${name} ${what}`),
    ...Object.entries(before.commands).flatMap(([verb, command]) =>
      lostCalls(command, now.commands[verb], `${name} ${verb}`),
    ),
  ];
}

/** True when an option has all names that it had, and takes as many values. */
function takesAll(now: string, before: string): boolean {
  const names = (flags: string): readonly string[] => flags.match(/(?<=^|[ ,])--?[\w-]+/g) ?? [];
  const values = (flags: string) => /(\.\.\.)?[\]>]$/.exec(flags)?.[0].length ?? 0;
  return names(before).every((name) => names(now).includes(name)) && values(now) >= values(before);
}

/** True when an argument may be left out where it could be, and takes as many values. */
const takesArgument = (now: string | undefined, before: string): boolean =>
  now !== undefined &&
  (now.startsWith("[") || before.startsWith("<")) &&
  (now.includes("...") || !before.includes("..."));

/**
 * Lists the columns that a page documents, each with its table and type. Metrics and fields of the summary have a
 * description in place of a type; they are listed by name only, because descriptions may be reworded.
 */
function columnsIn(page: string): string[] {
  let table = "";
  return page.split("\n").flatMap((line) => {
    const [, column, type = ""] = /^\| `(\w+)` \| ([^|]+) \|/.exec(line) ?? [];
    if (column !== undefined) return [/^[A-Z][A-Z\d_ ()]+$/.test(type) ? `${table} ${column} ${type}` : column];
    table = /^###? (\w+)|^`([^`]+)`, one row/.exec(line)?.slice(1).join("") ?? table;
    return [];
  });
}

describe("what programs of users depend on", () => {
  let commands: CommandShape;
  let fields: readonly string[];
  let columns: readonly string[];

  beforeAll(async () => {
    commands = await today("commands", commandSchema);
    fields = await today("summary", fieldsSchema);
    const pages = ["docs/results.md", "docs/results-reference.md"].map((page) => readFile(page, "utf8"));
    columns = (await Promise.all(pages)).flatMap(columnsIn);
  }, 600_000); // two programs are started, which takes minutes where many others run

  test.each(releases)("commands and flags of %s are there", async (release) => {
    expect(lostCalls(await recorded(release, "commands.json", commandSchema), commands, "orrery")).toEqual([]);
  });

  test.each(releases)("fields of summary.json of %s are there", async (release) => {
    const before = await recorded(release, "summary-fields.json", fieldsSchema);
    expect(before.length).toBeGreaterThan(0);
    expect(fields).toEqual(expect.arrayContaining(before));
  });

  test.each(releases)("columns of parquet files and SQL tables of %s are there", async (release) => {
    const before = columnsIn(await readFile(recordedPath(release, "results.md"), "utf8"));
    expect(before).toContain("events latency_us BIGINT");
    expect(before).toContain("workers/<i>/events.parquet intended_us INT64");
    expect(columns).toEqual(expect.arrayContaining(before));
  });
});
