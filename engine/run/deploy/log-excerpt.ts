/** The number of lines to request from the end of a log. */
export const examinedLines = 500;
const shownLines = 15;

/**
 * Returns the end of a log with each message once. A program often logs every failed readiness probe, which would hide
 * the line that says why it is not ready.
 */
export function logExcerpt(log: string): string[] {
  const messages = new Map<string, { readonly line: string; readonly count: number }>();
  for (const line of log.split("\n").filter((one) => one.trim() !== "")) {
    // Repetitions differ in their times, ports and counters.
    const message = line.replaceAll(/\d+/g, "0");
    const count = 1 + (messages.get(message)?.count ?? 0);
    messages.delete(message);
    messages.set(message, { line, count });
  }
  return [...messages.values()]
    .slice(-shownLines)
    .map(({ line, count }) => (count === 1 ? line : `${line} (and ${count - 1} similar)`));
}
