import { z } from "zod";

/**
 * Quantities are written as strings with a unit and resolved once, here, to a number in one canonical unit:
 * durations in milliseconds, sizes in bytes, rates in events per second, CPU in cores, bandwidth in bits per second.
 */
interface Unit {
  readonly name: string;
  readonly pattern: RegExp;
  readonly factors: Readonly<Record<string, number>>;
}

const duration: Unit = {
  name: "duration",
  pattern: /^(\d+(?:\.\d+)?)(us|ms|s|m|h)$/,
  factors: { us: 0.001, ms: 1, s: 1_000, m: 60_000, h: 3_600_000 },
};

const signedDuration: Unit = { ...duration, pattern: /^([+-]?\d+(?:\.\d+)?)(us|ms|s|m|h)$/ };

const share: Unit = {
  name: "share",
  pattern: /^([+-]?\d+(?:\.\d+)?)(%|)$/,
  factors: { "%": 0.01, "": 1 },
};

const size: Unit = {
  name: "size",
  pattern: /^(\d+(?:\.\d+)?)(B|k|M|G|T|Ki|Mi|Gi|Ti)$/,
  factors: {
    B: 1,
    k: 1e3,
    M: 1e6,
    G: 1e9,
    T: 1e12,
    Ki: 2 ** 10,
    Mi: 2 ** 20,
    Gi: 2 ** 30,
    Ti: 2 ** 40,
  },
};

const rate: Unit = {
  name: "rate",
  pattern: /^(\d+(?:\.\d+)?)(\/s|\/m)$/,
  factors: { "/s": 1, "/m": 1 / 60 },
};

const cpu: Unit = {
  name: "CPU amount",
  pattern: /^(\d+(?:\.\d+)?)(m|)$/,
  factors: { m: 0.001, "": 1 },
};

const bitRate: Unit = {
  name: "bandwidth",
  pattern: /^(\d+(?:\.\d+)?)(kbit\/s|Mbit\/s)$/,
  factors: { "kbit/s": 1e3, "Mbit/s": 1e6 },
};

/** Converts a quantity to its canonical unit. Returns undefined if `text` is not a quantity of this kind. */
function parseQuantity(unit: Unit, text: string): number | undefined {
  const match = unit.pattern.exec(text);
  const factor = unit.factors[match?.[2] ?? "none"];
  return match === null || factor === undefined ? undefined : Number(match[1]) * factor;
}

/** Bounds of a quantity, written the way a user would write them. */
export interface Bounds {
  readonly min?: string;
  readonly max?: string;
}

interface StatedBounds extends Bounds {
  /** The minimum to show in error messages, if new experiments need more than `min`, which past runs may still use. */
  readonly statedMin?: string;
}

function quantity(unit: Unit, bounds: StatedBounds) {
  const min = bounds.min === undefined ? 0 : parseQuantity(unit, bounds.min);
  const max = bounds.max === undefined ? Number.POSITIVE_INFINITY : parseQuantity(unit, bounds.max);
  if (min === undefined || max === undefined) {
    throw new Error(`schema: bounds ${JSON.stringify(bounds)} are not written as a ${unit.name}`);
  }
  const error = ({ input }: { readonly input?: unknown }) => `${JSON.stringify(input)} is not a ${unit.name}`;
  const text = z.string({ error }).regex(unit.pattern, {
    abort: true, // Otherwise, cross-field checks would treat the string as a number.
    error,
  });
  return ("" in unit.factors ? z.union([text, z.number()], { error }) : text).transform((written, context) => {
    const value = parseQuantity(unit, String(written));
    if (value === undefined) {
      context.addIssue({ code: "custom", message: error({ input: written }), continue: false });
      return z.NEVER;
    }
    if (value < min || value > max) {
      const least = bounds.statedMin ?? bounds.min ?? "0";
      const range = bounds.max === undefined ? `at least ${least}` : `${least} to ${bounds.max}`;
      context.addIssue({ code: "custom", message: `"${written}" is out of range, which is ${range}` });
      return z.NEVER;
    }
    return value;
  });
}

/** Parses a duration such as `"250ms"` to milliseconds. */
export const durationSchema = (bounds: StatedBounds = {}) => quantity(duration, bounds).meta({ unit: "duration" });
/** Parses a signed duration such as `"-5m"` or `"250ms"` to milliseconds. */
export const signedDurationSchema = (bounds: Required<Bounds>) =>
  quantity(signedDuration, bounds).meta({ unit: "duration" });
/** Parses a percentage such as `"-1%"` or `"0.5%"` to a fraction: `"1%"` is 0.01. */
export const shareSchema = (bounds: Required<Bounds>) => quantity(share, bounds).meta({ unit: "share" });
/** Parses a size such as `"512Mi"` to bytes. */
export const sizeSchema = (bounds: Bounds = {}) => quantity(size, bounds).meta({ unit: "size" });
/** Parses a rate such as `"200/s"` to events per second. */
export const rateSchema = (bounds: Bounds = {}) => quantity(rate, bounds).meta({ unit: "rate" });
/** Parses a CPU amount such as `"250m"` or `"2"` to cores. */
export const cpuSchema = (bounds: Bounds = {}) => quantity(cpu, bounds).meta({ unit: "cores" });
/** Parses a bandwidth such as `"10Mbit/s"` to bits per second. */
export const bitRateSchema = (bounds: Bounds = {}) => quantity(bitRate, bounds).meta({ unit: "bits per second" });

/** Parses a duration such as `"50ms"` to milliseconds. Returns undefined if `text` is not a duration. */
export const parseDuration = (text: string): number | undefined => parseQuantity(duration, text);
/** Parses a rate such as `"500/s"` to events per second. Returns undefined if `text` is not a rate. */
export const parseRate = (text: string): number | undefined => parseQuantity(rate, text);

/** Formats bytes as a Kubernetes quantity, with the largest binary unit that divides them evenly. */
export function formatBytes(bytes: number): string {
  for (const suffix of ["Ti", "Gi", "Mi", "Ki"] as const) {
    const factor = size.factors[suffix];
    if (factor !== undefined && bytes >= factor && bytes % factor === 0) {
      return `${bytes / factor}${suffix}`;
    }
  }
  return `${Math.ceil(bytes)}`;
}

/** Parses the output of {@link formatBytes} to bytes. */
export const parseBytes = (text: string): number => parseQuantity(size, text) ?? Number(text);

/** Parses a Kubernetes CPU quantity such as `"250m"` to cores. */
export const parseCores = (text: string): number =>
  text.endsWith("m") ? Number(text.slice(0, -1)) / 1000 : Number(text);

/** Formats cores as a Kubernetes quantity in millicores. */
export function formatCpu(cores: number): string {
  return `${Math.round(cores * 1000)}m`;
}

/** Formats a count with its noun, such as `1 worker` or `2,000 workers`. */
export const plural = (count: number, one: string, many = `${one}s`): string =>
  `${count.toLocaleString("en-US", { maximumFractionDigits: 0 })} ${count === 1 ? one : many}`;
