import { exitMarker } from "../../../schema/run/connector-protocol.ts";

/** The start of a log shows how a program was configured, and the end shows why it failed. */
const keptCharacters = { start: 2 ** 16, end: 2 ** 19 };
const maxLineLength = 2 ** 16;

/** The standard error of a connector program, in bounded memory. */
export class ProgramLog {
  #start = "";
  #end = "";
  #omitted = 0;

  add(text: string): void {
    const free = keptCharacters.start - this.#start.length;
    this.#start += text.slice(0, free);
    this.#end += text.slice(free);
    if (this.#end.length <= 2 * keptCharacters.end) return;
    // The kept part starts with a complete line, because the redaction does not recognize a short end of a secret value.
    const cut = this.#end.length - keptCharacters.end;
    const lineEnd = this.#end.slice(cut, cut + maxLineLength).indexOf("\n");
    this.#omitted += cut + lineEnd + 1;
    this.#end = this.#end.slice(cut + lineEnd + 1);
  }

  get text(): string {
    const gap = this.#omitted === 0 ? "" : `\norrery: ${this.#omitted} characters are omitted\n`;
    return this.#start + gap + this.#end;
  }

  /** Describes the end of a program whose output has closed. */
  describeExit(): string {
    const lines = this.text.trimEnd().split("\n");
    const code = lines.at(-1)?.startsWith(exitMarker) ? lines.pop()?.slice(exitMarker.length) : undefined;
    // With cgroup v2, the kernel kills all processes of a container together, so the exit code is not reported.
    if (code === undefined || code === "137") return "was killed or closed its output, as when it runs out of memory";
    const missing = code === "127" && /[^ ]+(?=: not found$)/.exec(lines.findLast(Boolean) ?? "")?.[0];
    if (missing) return `cannot be started, because its image has no program ${missing}`;
    // Go, Node.js, Rust and Java print the reason before the stack trace, and Python prints it last.
    const reasons = lines
      .slice(-100)
      .filter((line) => /^(panic|fatal error|thread .* panicked|\S*(Error|Exception))\b/.test(line));
    const reason = reasons.at(-1) ?? lines.findLast((line) => line.trim() !== "");
    return `exited with code ${code}${reason === undefined ? "" : ` (${reason.trim()})`}`;
  }
}
