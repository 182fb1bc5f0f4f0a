import { z } from "zod";
import { plainText } from "../files/plain-text.ts";
import { headLanguage } from "../systems/custom-chain.ts";
import { checkRequest, requestFields } from "../systems/custom-requests.ts";
import { durationSchema, sizeSchema } from "../units.ts";
import type { CapturePlan } from "./plan.ts";

/** A request whose response is saved. */
export const captureRequestSchema = z
  .strictObject(requestFields(headLanguage, { path: "/debug/vars", text: "all" }))
  .superRefine((written, context) => checkRequest(written, context, headLanguage));

/** The requests that a system or a preset captures by default, by name. */
export type CaptureRequests = Readonly<Record<string, z.input<typeof captureRequestSchema>>>;

const commandSchema = z.strictObject({
  command: z
    .array(plainText)
    .min(1)
    .meta({ description: "Program and its arguments.", examples: [["du", "-a", "/data"]] }),
  container: z
    .string()
    .optional()
    .meta({
      description:
        "Container to run it in. `shell` has BusyBox and the volumes, and also runs while the member crashes. Default: the member's first container.",
      examples: ["shell"],
    }),
});

/** The name of an item is also the name of its file. */
const named = <Item extends z.ZodType>(item: Item) =>
  z
    .record(
      z
        .string()
        .regex(/^[a-z0-9][a-z0-9_-]{0,39}$/, { error: "a name is 1 to 40 lower-case letters, digits, - and _" }),
      item,
    )
    .default({});

export const captureSchema = z
  .strictObject({
    requests: named(captureRequestSchema).meta({
      description: "Requests whose responses are saved, by name. A name of the defaults replaces that request.",
      examples: [{ variables: { get: "/debug/vars" } }],
    }),
    commands: named(commandSchema).meta({
      description: "Commands whose standard output is saved, by name.",
      examples: [{ sizes: { command: ["du", "-a", "/data"], container: "shell" } }],
    }),
    paths: named(
      z
        .string()
        .startsWith("/", { error: 'a path begins with "/"' })
        .meta({ examples: ["/data/wal"] }),
    ).meta({
      description: "Files and folders to save, by name. A folder becomes a tar archive.",
      examples: [{ wal: "/data/wal" }],
    }),
    goroutines: z.boolean().optional().meta({
      description:
        "After the verdict, end the members' Go programs with SIGQUIT and save their stacks. Default: only if the network is then destroyed.",
    }),
    volumes: z.boolean().optional().meta({
      description:
        "After a failed run, save the network as it is to network.orrery in the run's folder, for `network.from`. The file contains the network's keys.",
    }),
    defaults: z.boolean().default(true).meta({
      description: "Also save the requests of the system or the chain preset, and apply the default of `goroutines`.",
    }),
    maxSize: sizeSchema({ min: "1Ki", max: "64Mi" })
      .prefault("8Mi")
      .meta({ description: "Size at which one item of one member is cut off." }),
    timeout: durationSchema({ min: "100ms", max: "30s" })
      .prefault("5s")
      .meta({ description: "Time limit for one item of one member." }),
  })
  .meta({
    description: "State to save from each member at the first violation or crash, and after a verdict other than pass.",
  });
export type CaptureSection = z.output<typeof captureSchema>;

/** Merges the items of an experiment with the defaults of its system. */
export function planCapture(section: CaptureSection | undefined, ofSystem: CaptureRequests = {}): CapturePlan {
  const { requests, commands, paths, goroutines, defaults, maxSize, timeout } = section ?? captureSchema.parse({});
  const items = [
    ...Object.entries({ ...(defaults && ofSystem), ...requests }).map(([name, request]) => ({ name, request })),
    ...Object.entries(commands).map(([name, command]) => ({ name, ...command })),
    ...Object.entries(paths).map(([name, path]) => ({ name, path })),
  ];
  return {
    items: [...new Map(items.map((item) => [item.name, item])).values()],
    ...((goroutines !== undefined || !defaults) && { goroutines: goroutines === true }),
    limitBytes: maxSize,
    timeoutMs: timeout,
  };
}
