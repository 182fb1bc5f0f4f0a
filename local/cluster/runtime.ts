import { join } from "node:path";
import { type CgroupLayout, cgroupName } from "./cgroups.ts";
import { quote } from "./services.ts";

/** The CFS period that the kubelet uses for CPU limits, in microseconds. */
const cfsPeriodMicros = 100_000;

/**
 * Returns a runc wrapper script that caps CPU limits at values the kernel accepts. cgroup v1 rejects a limit above the
 * parent's limit, so a pod could not start on a machine or in a container with fewer CPUs than the pod's limit.
 *
 * @param id The cluster ID (see {@link cgroupName})
 * @returns `undefined` for cgroup v2, which accepts any limit and applies the smallest
 */
export function runtimeScript(runc: string, layout: CgroupLayout, id: string): string | undefined {
  if (layout.version === 2) return undefined;
  const groups = layout.roots.flatMap((root) => [root, join(root, cgroupName(id))]);
  return `#!/bin/sh
most=
for group in ${groups.map(quote).join(" ")}; do
  [ -e "$group/cpu.cfs_quota_us" ] || continue
  read -r quota < "$group/cpu.cfs_quota_us"
  read -r period < "$group/cpu.cfs_period_us"
  [ "$quota" -gt 0 ] || continue
  share=$((quota * ${cfsPeriodMicros} / period))
  [ -n "$most" ] && [ "$most" -le "$share" ] || most=$share
done
# Lowers the limit in a file of JSON.
fit() {
  asked=$(sed -nE 's/.*"quota":([0-9]+).*/\\1/p' "$1")
  [ "\${asked:-0}" -le "$most" ] || sed -i "s/\\"quota\\":$asked/\\"quota\\":$most/" "$1"
}
if [ -n "$most" ]; then
  for word; do
    case "$before $word" in
      "--bundle "*) fit "$word/config.json" ;;
      *" --resources=-")
        resources=$(mktemp) && cat > "$resources" && fit "$resources" && exec < "$resources" && rm "$resources" ;;
    esac
    before=$word
  done
fi
exec ${quote(runc)} "$@"
`;
}
