/**
 * Writes one JSON log line to standard error, in the format that all in-cluster programs use. Never log keys or
 * payloads.
 */
export function log(
  level: "info" | "warn" | "error",
  message: string,
  fields: Readonly<Record<string, unknown>> = {},
): void {
  process.stderr.write(`${JSON.stringify({ time: new Date().toISOString(), level, message, ...fields })}\n`);
}
