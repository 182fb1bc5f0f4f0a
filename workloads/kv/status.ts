import { type Dispatcher, request } from "undici";
import type { z } from "zod";
import type { Endpoint } from "../../schema/run/spec.ts";

/** Fetches a member's status. Returns undefined on a timeout or any other error. */
export async function fetchStatus<Status>(
  { url }: Endpoint,
  schema: z.ZodType<Status>,
  { dispatcher, limitMs }: { readonly dispatcher: Dispatcher; readonly limitMs: number },
): Promise<Status | undefined> {
  try {
    const answer = await request(new URL("/status", url), { dispatcher, signal: AbortSignal.timeout(limitMs) });
    return schema.parse(await answer.body.json());
  } catch {
    return undefined;
  }
}
