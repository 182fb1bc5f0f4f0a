import { Command, InvalidArgumentError } from "commander";
import { fileInputError } from "../../schema/errors.ts";
import type { EksOptions } from "../eks/approval.ts";
import { openSession, setOption } from "../terminal/session.ts";

interface UpOptions extends EksOptions {
  readonly region?: string;
  readonly owner?: string;
  readonly ttl?: string;
  readonly apiAccess?: string;
}

function parseStackName(text: string): string {
  if (/^\w[\w.-]{0,99}$/.test(text)) return text;
  throw new InvalidArgumentError("Expected letters, digits, hyphens, underscores and periods.");
}

const subcommand = (name: string, description: string): Command =>
  new Command(name)
    .description(description)
    .option("--stack <name>", "name of the cluster's Pulumi stack", parseStackName, "orrery")
    .option("--yes", "apply without asking for approval")
    .option("--json", "print the result as JSON");

const up = subcommand("up", "show the changes and the hourly cost, then create or change the cluster")
  .argument("[experiment...]", "experiment files whose images are built and published")
  .option("--region <region>", "AWS region, such as eu-west-1")
  .option("--owner <name>", "person or team that pays, as a tag on the resources")
  .option("--ttl <time>", "planned lifetime, such as 8h, as a tag; nothing is deleted automatically")
  .option(
    "--api-access <ranges>",
    "address ranges that may reach the API server, separated by commas (repeatable)",
    (ranges, earlier?: string) => (earlier === undefined ? ranges : `${earlier},${ranges}`),
  )
  .option(
    "-s, --set <setting=value>",
    "change another setting, such as nodes=5 or zones=a,b (repeatable)",
    setOption[2],
  )
  .action(async (files: string[], options: UpOptions) => {
    const { region, owner, ttl, apiAccess } = options;
    const named = Object.entries({ region, owner, ttl, apiAccess }).flatMap(([key, value]) =>
      value === undefined ? [] : [[key, value] as const],
    );
    const [repeated] = named.find(([key]) => key in (options.set ?? {})) ?? [];
    if (repeated !== undefined)
      throw fileInputError("--set", `${repeated} is also given by its own option.`, "Give it once.");
    const { eksUp } = await import("../eks/up.ts");
    await eksUp(files, { ...options.set, ...Object.fromEntries(named) }, options, openSession(options));
  });

const down = subcommand("down", "delete the cluster, its network and its images").action(
  async (options: EksOptions) => {
    const { eksDown } = await import("../eks/down.ts");
    await eksDown(options, openSession(options));
  },
);

/** `orrery eks up|down`: manages the cluster that `--target eks` uses. */
export const command = new Command().addCommand(up).addCommand(down);
