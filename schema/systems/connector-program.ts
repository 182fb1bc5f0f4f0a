/** The description of a connector that runs as a program of its own, beside the driver. */
import { dirname, relative, resolve } from "node:path";
import { z } from "zod";
import { collectFindings, type ValidationFinding } from "../advice/fixes.ts";
import { plainText } from "../files/plain-text.ts";
import { moduleImage } from "../images/module-image.ts";
import { cpuSchema, sizeSchema } from "../units.ts";
import { builtImageName, cpuLimitProblem, image, secretValue, variableName } from "./custom-pods.ts";

export const connectorProgramSchema = z
  .strictObject({
    image: image.optional().meta({
      description: "Image that runs `command`, in any form of `network.image`. Default: the members' image.",
      examples: [{ go: "./connector" }],
    }),
    command: z
      .array(plainText)
      .min(1)
      .optional()
      .meta({
        description: "Program that reads calls from its standard input and writes answers to its standard output.",
        examples: [["python3", "/connector.py"]],
      }),
    module: z
      .string()
      .min(1)
      .optional()
      .meta({
        description:
          "JavaScript or TypeScript module to run instead of `command`, relative to the experiment. The installed packages that it imports are copied with all their files.",
        examples: ["./connector.ts"],
      }),
    files: z
      .array(z.string().min(1))
      .optional()
      .meta({
        description: "Files or folders that `module` reads, relative to the experiment. They must be in its folder.",
        examples: [["./node.proto"]],
      }),
    env: z
      .record(variableName, z.union([plainText, secretValue]))
      .default({})
      .meta({
        description: "Environment variables: strings, or keys of Secrets in the cluster.",
        examples: [{ PAYER_KEY: { secret: "default/payer", key: "key" } }],
      }),
    cpu: cpuSchema({ min: "1m", max: "64" })
      .optional()
      .meta({
        description:
          "CPU request of each copy: one runs in each driver, and one in the conductor. Default: up to 100m, depending on the load.",
        examples: ["500m"],
      }),
    cpuLimit: cpuSchema({ min: "20m", max: "128" }).prefault("2").meta({ description: "CPU limit." }),
    memory: sizeSchema({ min: "16Mi", max: "256Gi" }).prefault("512Mi").meta({ description: "Memory limit." }),
  })
  .meta({ description: "A program in any language that runs beside each driver and the conductor." });

export type ConnectorProgramSection = z.output<typeof connectorProgramSchema>;

/** The parts of a `network` section that decide about its connector. */
export interface ConnectorSections {
  readonly connector?: string | ConnectorProgramSection | undefined;
}

export const connectorProgramOf = ({ connector }: ConnectorSections): ConnectorProgramSection | undefined =>
  typeof connector === "object" ? connector : undefined;

/** Returns the name of the image that Orrery builds for a connector program, if it builds one. */
export function connectorImageName({ module, files = [], image }: ConnectorProgramSection): string | undefined {
  if (module !== undefined) return moduleImage(module, files);
  return typeof image === "object" ? builtImageName(image) : undefined;
}

export function connectorProblems(network: ConnectorSections): ValidationFinding[] {
  const program = connectorProgramOf(network);
  if (program === undefined) return [];
  const { command, module, files = [] } = program;
  const path = "network.connector";
  const isOutside = (file: string) => relative(dirname(resolve(module ?? "")), file).split(/[\\/]/)[0] === "..";
  return collectFindings(
    (command ?? module) === undefined && {
      path,
      rule: "it has neither `command` nor `module`.",
      fix: [{ [`${path}.command`]: ["connector"] }, { [`${path}.module`]: "./connector.ts" }],
    },
    ...(["image", "command"] as const).map(
      (field) =>
        module !== undefined &&
        program[field] !== undefined && {
          path: `${path}.${field}`,
          rule: "Orrery provides the image and the command of a `module`.",
          fix: { [`${path}.${field}`]: null },
        },
    ),
    module === undefined &&
      files.length > 0 && {
        path: `${path}.files`,
        rule: "`files` belongs to a `module`.",
        fix: "Put the files of a program into its image: `image: {files: {/path: ./file}}`.",
      },
    ...files.map(
      (file, index) =>
        module !== undefined &&
        isOutside(file) && {
          path: `${path}.files[${index}]`,
          rule: `${file} is outside the folder of the module.`,
          fix: "Move it into that folder, or link it there.",
        },
    ),
    cpuLimitProblem({ ...program, cpu: program.cpu ?? 0 }, path),
  );
}
