import { InvalidArgumentError, Option } from "commander";
import type { Parallelism } from "../../engine/session.ts";

const maxSlots = 100;

function parseParallelism(text: string): Parallelism {
  if (text === "auto") return text;
  if (/^[1-9]\d*$/.test(text) && Number(text) <= maxSlots) return Number(text);
  throw new InvalidArgumentError(`Expected auto, or a number from 1 to ${maxSlots}.`);
}

/** @param byDefault Describes the command's default */
export const parallelOption = (byDefault: string): Option =>
  new Option(
    "--parallel <slots>",
    `number of networks that run at once, or auto to follow the cluster's free capacity (default: ${byDefault})`,
  ).argParser(parseParallelism);
