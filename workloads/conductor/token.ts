import { timingSafeEqual } from "node:crypto";
import type { MiddlewareHandler } from "hono";
import { runToken } from "../../schema/derived-keys.ts";
import { runTokenHeader } from "../../schema/run/conductor-api.ts";

const keyPattern = /^[0-9a-f]{64}$/;

/**
 * Parses the contents of the run key file.
 *
 * @returns the key in hex
 * @throws Error if the text is not 32 bytes in hex
 */
export function parseRunKey(text: string): string {
  const hex = text.trim();
  if (!keyPattern.test(hex)) {
    throw new Error("the run key is not 64 hex digits (32 bytes)");
  }
  return hex;
}

/** Returns whether a token is valid for a run, using a constant-time comparison. */
export function isRunToken(runKey: string, run: string, given: string | undefined): boolean {
  const expected = Buffer.from(runToken(runKey, run));
  const found = Buffer.from(given ?? "");
  return found.length === expected.length && timingSafeEqual(found, expected);
}

/** Returns a middleware that refuses requests without the token of `name`. */
export const requireToken =
  (runKey: string, name: string, purpose: string): MiddlewareHandler =>
  async (context, next) =>
    isRunToken(runKey, name, context.req.header(runTokenHeader))
      ? await next()
      : context.json({ error: `the header ${runTokenHeader} does not contain the token for ${purpose}` }, 401);
