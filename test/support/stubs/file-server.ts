import { createHash, randomBytes } from "node:crypto";
import type { IncomingMessage, ServerResponse } from "node:http";

export const content = randomBytes(400_000);
export const sha256 = createHash("sha256").update(content).digest("hex");

/** Serves the content with range support. The first `cuts` responses are cut off after `cutAfter` bytes. */
export function fileServer(options: { cuts: number; cutAfter: number; ranges?: boolean }) {
  const requestedRanges: (string | undefined)[] = [];
  let cuts = options.cuts;
  const handler = (request: IncomingMessage, response: ServerResponse) => {
    requestedRanges.push(request.headers.range);
    const from = options.ranges === false ? 0 : Number(/bytes=(\d+)-/.exec(request.headers.range ?? "")?.[1] ?? 0);
    const remaining = content.subarray(from);
    response.writeHead(from > 0 ? 206 : 200, { "content-length": remaining.length });
    // The delay gives a busy client time to read the data before the connection closes.
    if (cuts-- > 0)
      response.write(remaining.subarray(0, options.cutAfter), () => setTimeout(() => response.destroy(), 400));
    else response.end(remaining);
  };
  return { requestedRanges, handler };
}
