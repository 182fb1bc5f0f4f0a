import { z } from "zod";
import type { TargetSettings } from "../targets/module.ts";
import { numberOption } from "../targets/options.ts";
import { kindNodeImage } from "../toolchain/versions.ts";

/**
 * Returns true if a `node-image` value selects the default image. `built` is a legacy value from versions up to
 * December 2026, which could build the image.
 */
export const usesDefaultNodeImage = (image: string): boolean => image === "auto" || image === "built";

/** The `--target-option` values for kind. */
export const kindOptions = z.strictObject({
  cluster: z
    .string()
    .regex(/^[a-z0-9]([a-z0-9-]{0,38}[a-z0-9])?$/, "is not a name of 1 to 40 lower-case letters, digits and hyphens")
    .default("orrery")
    .describe("cluster name (default: orrery)"),
  nodes: numberOption(16).prefault("1").describe("number of nodes (default: 1); the first is the control plane"),
  "http-port": numberOption(65_535).optional().describe("host port mapped to port 80 of the first node"),
  "https-port": numberOption(65_535).optional().describe("host port mapped to port 443 of the first node"),
  "node-image": z
    .string()
    .regex(/^\S+$/, "is not an image reference")
    .default("auto")
    .transform((image) => (usesDefaultNodeImage(image) ? kindNodeImage : image))
    .describe("node image (default: the official image)"),
});

export type KindOptions = z.output<typeof kindOptions>;

/** Returns the kind options of validated target settings. */
export const kindOptionsOf = ({ options }: TargetSettings): KindOptions => kindOptions.parse(options);
