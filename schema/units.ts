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

/** The number of canonical units in `text`, or undefined when it is not such a quantity. */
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
  /** The minimum that messages state, if new experiments need more than the `min` that recorded runs may have. */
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
    abort: true, // checks of several fields would take the text for a number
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

/** Written `"250ms"`, resolved to milliseconds. */
export const durationSchema = (bounds: StatedBounds = {}) => quantity(duration, bounds).meta({ unit: "duration" });
/** Written `"-5m"` or `"250ms"`, resolved to milliseconds. */
export const signedDurationSchema = (bounds: Required<Bounds>) =>
  quantity(signedDuration, bounds).meta({ unit: "duration" });
/** Written `"-1%"` or `"0.5%"`, resolved to a number: `"1%"` is 0.01. */
export const shareSchema = (bounds: Required<Bounds>) => quantity(share, bounds).meta({ unit: "share" });
/** Written `"512Mi"`, resolved to bytes. */
export const sizeSchema = (bounds: Bounds = {}) => quantity(size, bounds).meta({ unit: "size" });
/** Written `"200/s"`, resolved to events per second. */
export const rateSchema = (bounds: Bounds = {}) => quantity(rate, bounds).meta({ unit: "rate" });
/** Written `"250m"` or `"2"`, resolved to cores. */
export const cpuSchema = (bounds: Bounds = {}) => quantity(cpu, bounds).meta({ unit: "cores" });
/** Written `"10Mbit/s"`, resolved to bits per second. */
export const bitRateSchema = (bounds: Bounds = {}) => quantity(bitRate, bounds).meta({ unit: "bits per second" });

/** Milliseconds in a duration such as `"50ms"`, or undefined when `text` is none. */
export const parseDuration = (text: string): number | undefined => parseQuantity(duration, text);
/** Events per second in a rate such as `"500/s"`, or undefined when `text` is none. */
export const parseRate = (text: string): number | undefined => parseQuantity(rate, text);

/** Bytes as a Kubernetes quantity with the largest binary unit that divides it. */
export function formatBytes(bytes: number): string {
  for (const suffix of ["Ti", "Gi", "Mi", "Ki"] as const) {
    const factor = size.factors[suffix];
    if (factor !== undefined && bytes >= factor && bytes % factor === 0) {
      return `${bytes / factor}${suffix}`;
    }
  }
  return `${Math.ceil(bytes)}`;
}

/** Bytes in what {@link formatBytes} writes. */
export const parseBytes = (text: string): number => parseQuantity(size, text) ?? Number(text);

/** Cores as a Kubernetes quantity in millicores. */
export function formatCpu(cores: number): string {
  return `${Math.round(cores * 1000)}m`;
}
