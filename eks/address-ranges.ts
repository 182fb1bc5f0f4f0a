import { isIPv4 } from "node:net";
import { z } from "zod";

/** A block of IPv4 addresses, with the addresses as numbers. */
interface AddressRange {
  readonly first: number;
  readonly size: number;
}

const addressCount = 2 ** 32;
/** The ranges that are never the source of a connection from the internet. */
const nonPublicRanges = [
  "0.0.0.0/8",
  "10.0.0.0/8",
  "100.64.0.0/10",
  "127.0.0.0/8",
  "169.254.0.0/16",
  "172.16.0.0/12",
  "192.168.0.0/16",
  "224.0.0.0/3",
];

const formatAddress = (address: number): string => [24, 16, 8, 0].map((bits) => (address >>> bits) & 255).join(".");

/** Parses CIDR notation. Returns the reason as a string if AWS would not accept the range. */
function parseRange(text: string): AddressRange | string {
  const [address = "", prefix, ...rest] = text.split("/");
  if (!isIPv4(address) || rest.length > 0) return "is not an IPv4 address range, such as 203.0.113.0/24";
  if (prefix === undefined) return `has no prefix length; for one address, write ${address}/32`;
  const length = Number(prefix);
  if (String(length) !== prefix || !Number.isInteger(length) || length < 0 || length > 32)
    return "needs a prefix length from 0 to 32, without leading zeros";
  const first = address.split(".").reduce((sum, part) => 256 * sum + Number(part), 0);
  const size = 2 ** (32 - length);
  if (first % size === 0) return { first, size };
  return `has host bits; write ${formatAddress(first - (first % size))}/${length} for the network, or ${address}/32 for one address`;
}

/** Parses the valid ones of the ranges. */
const parseRanges = (texts: readonly string[]): AddressRange[] =>
  texts.map(parseRange).filter((range) => typeof range !== "string");

/** Returns true if a range contains every one of the addresses or ranges. */
export function containsAll(range: string, others: readonly string[]): boolean {
  const [outer] = parseRanges([range]);
  const inner = parseRanges(others.map((other) => (other.includes("/") ? other : `${other}/32`)));
  if (outer === undefined || inner.length < others.length) return false;
  return inner.every(({ first, size }) => first >= outer.first && first + size <= outer.first + outer.size);
}

export const isPublicRange = (range: string): boolean => !nonPublicRanges.some((one) => containsAll(one, [range]));

/** Returns the number of addresses that are in at least one of the ranges. */
function countAddresses(ranges: readonly AddressRange[]): number {
  let count = 0;
  let countedUpTo = 0;
  for (const { first, size } of ranges.toSorted((one, other) => one.first - other.first)) {
    count += Math.max(0, first + size - Math.max(first, countedUpTo));
    countedUpTo = Math.max(countedUpTo, first + size);
  }
  return count;
}

export const rangeSchema = z.string().superRefine((text, context) => {
  const range = parseRange(text);
  if (typeof range === "string") context.addIssue({ code: "custom", message: `"${text}" ${range}` });
});

/** Returns true if the ranges together admit most of the internet, however they are split. */
export const admitsInternet = (ranges: readonly string[]): boolean =>
  countAddresses(parseRanges(ranges)) > addressCount / 2;
