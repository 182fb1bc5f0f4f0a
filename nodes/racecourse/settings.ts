import { z } from "zod";

export const maxPlayers = 32;

const url = z.url({ protocol: /^https?$/, error: "is no http(s) address" });

const settingsSchema = z.object({
  /** The JSON-RPC URLs of the network's nodes, separated by spaces or commas. */
  RACECOURSE_NODES: z
    .string()
    .transform((text) => text.split(/[\s,]+/).filter((part) => part !== ""))
    .pipe(z.array(url).min(1).max(100)),
  /** File with the 32-byte key, in hex, that all accounts are derived from. */
  RACECOURSE_KEY_FILE: z.string().min(1),
  RACECOURSE_PLAYERS: z.coerce.number().int().min(1).max(maxPlayers).default(4),
  RACECOURSE_HTTP_PORT: z.coerce.number().int().min(0).max(65_535).default(3000),
  /** The interval between polls of the chain, in milliseconds. */
  RACECOURSE_POLL_MS: z.coerce.number().int().min(50).max(60_000).default(500),
});

/**
 * Parses the settings from environment variables.
 *
 * @throws z.ZodError listing every invalid variable
 */
export const parseSettings = (environment: Readonly<Record<string, string | undefined>>) =>
  settingsSchema.parse(environment);
