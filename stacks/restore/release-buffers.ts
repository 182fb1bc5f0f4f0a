/**
 * A stream of large buffers allocates almost nothing on the JavaScript heap, so V8 frees them only in full collections. With
 * Pulumi loaded, those take more CPU time than the transfer, and over 100 MB pile up between them. A minor collection is cheap.
 */
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

const intervalBytes = 4 * 2 ** 20;

let collect: ((options: { readonly type: "minor" }) => void) | undefined;
let pendingBytes = 0;

/** Frees the buffers that a transfer no longer uses, once enough bytes have passed. */
export function releaseBuffers(bytes: number): void {
  pendingBytes += bytes;
  if (pendingBytes < intervalBytes) return;
  pendingBytes = 0;
  if (collect === undefined) {
    setFlagsFromString("--expose-gc");
    collect = runInNewContext("globalThis.gc");
    setFlagsFromString("--no-expose-gc"); // The compile cache is valid only for the original flags.
  }
  collect?.({ type: "minor" });
}
