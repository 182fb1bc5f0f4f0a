import { type Dispatcher, request } from "undici";
import type { z } from "zod";
import type { Endpoint } from "../../schema/run/spec.ts";

/** Asks a member for its status; undefined when it does not tell it in time, for whatever reason. */
export async function statusOf<Status>(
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
