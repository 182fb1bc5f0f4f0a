import type { LoggedLine } from "./kubernetes-objects.ts";

/** Yields the lines of a response that arrives in chunks, including a last line without a newline. */
export async function* linesOf(
  chunks: AsyncIterable<unknown>,
): AsyncGenerator<{ text: string; isUnterminated: boolean }> {
  let rest = "";
  for await (const chunk of chunks) {
    const lines = String(chunk).split("\n");
    lines[0] = rest + lines[0];
    rest = lines.pop() ?? "";
    for (const text of lines) yield { text, isUnterminated: false };
  }
  if (rest !== "") yield { text: rest, isUnterminated: true };
}

/**
 * Parses a log with timestamps.
 *
 * @throws Error with the kubelet's message. The kubelet has sent status 200 by then, so it appends its errors to the log.
 */
export async function* loggedLines(chunks: AsyncIterable<unknown>): AsyncGenerator<LoggedLine> {
  let isFirst = true;
  for await (const { text, isUnterminated } of linesOf(chunks)) {
    const at = /^\d{4}-\d\d-\d\dT[\d:.]+(?:Z|[+-]\d\d:\d\d)(?= )/.exec(text)?.[0];
    // The container was removed while the kubelet waited at the end of its log.
    if (at === undefined && text.startsWith("rpc error: code = NotFound")) return;
    if (at !== undefined) yield { at, text: text.slice(at.length + 1), isUnterminated };
    // A response may start with the rest of a long line that began before the requested time.
    else if (isUnterminated || !isFirst) throw new Error(`the kubelet reports: ${text.slice(0, 300)}`);
    isFirst = false;
  }
}
