import { spawn } from "node:child_process";
import type { Console } from "./console.ts";

/** Opens a file or URL in the user's browser. A failure only causes a warning. */
export function openInBrowser(location: string, console: Console): void {
  const opener = process.platform === "darwin" ? "open" : "xdg-open";
  spawn(opener, [location], { detached: true, stdio: "ignore" })
    .on("error", () => console.warn(`${opener} failed to start; open ${location} manually`))
    .unref();
}
