import type { PlannedMemberFault } from "../../../schema/run/spec.ts";
import { reportsStop } from "./container-scripts.ts";
import type { FaultHandler } from "./context.ts";
import { createKillAction, killFault } from "./kill.ts";
import { crashCommandOf, formatExecResult } from "./signal-scripts.ts";

type Damage = NonNullable<PlannedMemberFault["corrupt"]>;

/**
 * Longer than the timeout for a plain crash, because finding the end of the data in a large preallocated file is slow.
 */
const corruptTimeoutMs = 60_000;

const shellQuote = (text: string): string => `'${text.replaceAll("'", `'\\''`)}'`;

/**
 * Returns a script that damages the newest matching file and prints `damaged <offset> <before> <after> <path>`. Its arguments are the
 * IDs of the member's processes, because only `/proc/<pid>/root` shows every volume at the member's own path.
 */
export const damageScript = ({ damage, file, fromEnd }: Damage, volumePaths: readonly string[]): string => `
files() {
  for path in ${volumePaths.map(shellQuote).join(" ")}; do
    for pid; do
      [ -d "/proc/$pid/root$path" ] || continue
      find "/proc/$pid/root$path/" -type f -size +0c -path ${shellQuote(`*/${file.replace(/^\/+/, "")}`)} -exec stat -c '%y|%n' {} +
      break
    done
  done
}
data_end() { # the offset after the last byte that is not zero, found in ever smaller blocks
  end=$(stat -c %s "$file")
  for size in 262144 8192 256 16 1; do
    block=$(((end + size - 1) / size))
    while [ $block -gt 0 ] && [ "$(dd if="$file" bs=$size skip=$((block - 1)) count=1 | tr -d '\\0' | wc -c)" = 0 ]; do
      block=$((block - 1))
    done
    end=$((block * size))
  done
  echo $end
}
byte() { dd if="$file" bs=1 skip=$offset count=1 | od -An -tu1; }
files "$@" 2> /dev/null | sort -r | while IFS='|' read -r _ file; do
  end=$(data_end 2> /dev/null)
  [ "$end" -gt 0 ] || continue
  offset=$((end > ${fromEnd} ? end - ${fromEnd} : 0))
  if [ ${damage} = flip ]; then
    before=$(byte)
    printf "\\\\$(printf %o $((before ^ 1)))" | dd of="$file" bs=1 seek=$offset conv=notrunc
    after=$(byte)
  else
    before=$(stat -c %s "$file")
    truncate -s $offset "$file"
    after=$(stat -c %s "$file")
  fi 2> /dev/null
  echo damaged $offset $before $after "\${file#/proc/*/root}"
  break
done`;

/** Parses the output of {@link damageScript}. Returns undefined if no file matched. */
export function parseDamageOutput(output: string) {
  const [, offset, before, after, path] = /^damaged (\d+) (\d+) (\d+) (.+)$/m.exec(output) ?? [];
  return path === undefined
    ? undefined
    : { path, offset: Number(offset), before: Number(before), after: Number(after) };
}

/**
 * Corrupts a file while the member's processes are stopped and then kills them, so they cannot notice or repair the
 * damage first. The fault is verified like a kill, and by reading the file back.
 */
export const corruptFault: FaultHandler = {
  act: async (context, evidence, pods, watch) => {
    const wanted = evidence.corrupt;
    if (wanted === undefined) throw new Error("the run does not say how to damage a file");
    const act = createKillAction(async ({ kubernetes, spec }, member, pod, onStopped) => {
      const { name, volumePaths = [] } = pod;
      const command = crashCommandOf(pod, damageScript(wanted, volumePaths));
      const end = await kubernetes.exec(spec.pods.namespace, name, command, {
        onOutput: (text) => {
          if (reportsStop(text)) onStopped();
        },
        limitMs: corruptTimeoutMs,
      });
      const damaged = parseDamageOutput(end.output);
      if (damaged === undefined) evidence.reason = `${name} has no file with data that matches ${wanted.file}`;
      else if (damaged.before === damaged.after) evidence.reason = `${damaged.path} of ${name} could not be changed`;
      if (damaged !== undefined) member.damaged = damaged;
      return formatExecResult(end);
    });
    await act(context, evidence, pods, watch);
  },
  follow: killFault.follow,
  hit: (member) => killFault.hit(member) && member.damaged?.before !== member.damaged?.after,
  unverifiedReason: "the files were not seen damaged, and the pods replaced",
};
