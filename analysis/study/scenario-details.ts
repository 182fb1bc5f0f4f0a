/** Collects the facts about a scenario's run that its card shows, so that the card does not need the run folder. */
import { assemblyOf } from "../../schema/images/assembled-image.ts";
import { folderOf, imageNameBehind, isFolderImage, repoRelativePath } from "../../schema/images/folder-image.ts";
import { isPackagesImage, packagesIn } from "../../schema/images/packages-image.ts";
import { withoutGroupPods } from "../../schema/network/groups.ts";
import type { Summary } from "../../schema/results/summary.ts";
import { endOfFault, type RunSpec, startOfFault } from "../../schema/run/spec.ts";
import type { ScenarioDetails } from "../../schema/study/record.ts";
import { formatMembersAndOthers, formatNames, formatRange, formatRate, plural } from "../report/format.ts";
import { commitText, unprovedCheckers } from "../report/headline.ts";

export function scenarioDetailsOf(summary: Summary, spec: RunSpec): ScenarioDetails {
  const members = withoutGroupPods(spec.endpoints).length;
  const containers = summary.members?.pods.flatMap((pod) => pod.containers) ?? [];
  const loadFromMs = summary.started === null ? 0 : Date.parse(summary.started);
  return {
    // A container has no digest until it has started.
    programs: [...new Set(containers.flatMap(({ image, digest }) => (digest ? programText(image, digest) : [])))],
    ...(summary.environment?.commit && { commit: commitText(summary.environment.commit) }),
    size: formatMembersAndOthers(members, spec.endpoints.length - members),
    ...(spec.saved && { savedAt: spec.saved.savedAt }),
    load: loadText(spec),
    faultsMs: summary.faults.map((fault) => {
      const fromMs = startOfFault(fault);
      const toMs = endOfFault(fault);
      return fromMs === null || toMs === null ? null : Math.round(toMs - Math.max(fromMs, loadFromMs));
    }),
    notes: summary.checkers?.flatMap(({ notes = [] }) => notes) ?? [],
    unprovedCheckers: unprovedCheckers(summary),
  };
}

/** Names an image by its sources if Orrery built it, and otherwise by its reference. */
function programText(reference: string, digest: string): string {
  const builtName = /([^/:]+):[^/:]+$/.exec(reference)?.[1] ?? "";
  const name = sourcesOf(imageNameBehind(builtName)).join(" + ") || reference.replace(/@sha256:.*/, "");
  return `${name} (${digest.replace(/(?<=sha256:.{12}).*/, "")})`;
}

function sourcesOf(name: string): string[] {
  if (isPackagesImage(name)) return packagesIn(name);
  if (isFolderImage(name)) return [folderOf(name) ?? []].flat().map(repoRelativePath);
  const { go = [], npm = [], conda = [], packages = [], files = {} } = assemblyOf(name) ?? {};
  return [go, npm, conda, Object.values(files).map(repoRelativePath), packages].flat();
}

function loadText({ arrival, operations }: RunSpec): string {
  const names = formatNames(Object.keys(operations));
  if (arrival.kind === "closed")
    return `${names} from ${arrival.levels ? "up to " : ""}${plural(arrival.users, "user")}`;
  const rates = arrival.levels?.flatMap(({ from, to }) => [from, to]) ?? [arrival.ratePerSecond];
  return `${names} at ${formatRange(formatRate(Math.min(...rates)), formatRate(Math.max(...rates)))}`;
}
