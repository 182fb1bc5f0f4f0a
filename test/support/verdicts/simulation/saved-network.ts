/** The saved network that a simulated one starts from. Its volumes are empty, because only its sample is judged. */
import { writeSavedFile } from "../../../../engine/save/saved-file.ts";
import type { SavedVolume } from "../../../../schema/saved/manifest.ts";
import { emptySample, type SavedItem } from "../../../../schema/saved/sample.ts";
import { archiveEnd, inLargeChunks } from "../../../../stacks/restore/tar-streams.ts";
import { spread } from "../patterns.ts";
import type { Member, Timeline } from "../timeline.ts";

export const savedKeys = Array.from({ length: 40 }, (_, index) => `saved-${index}`);
export const savedValueOf = (key: string): string => `value of ${key}`;

/** Returns the heights of the sampled blocks, which are the oldest of the chain. */
const savedHeights = ({ design }: Timeline): number[] =>
  Array.from({ length: design.kind === "chain" ? Math.min(32, design.blocksBeforeLoad) : 0 }, (_, index) => index + 1);

/** Returns true if a member has lost the saved key with this index, or the saved block at this height. */
export function hasLostSaved(timeline: Timeline, member: Member, index: number, nowMs: number): boolean {
  const { defect, design } = timeline;
  if (defect?.kind !== "lost saved data" || nowMs < defect.fromMs) return false;
  const count = design.kind === "chain" ? savedHeights(timeline).length : savedKeys.length;
  const isAffected = defect.scope === "all" || member === defect.member;
  return isAffected && index <= count && (index === 1 || spread(index) < defect.share);
}

export async function writeSavedNetwork(path: string, timeline: Timeline): Promise<void> {
  const { members, design } = timeline;
  const pods = members.map(({ pod }) => pod);
  const items: SavedItem[] =
    design.kind === "chain"
      ? savedHeights(timeline).map((height) => ({ subject: { kind: "block", height }, value: `block-${height}`, pods }))
      : savedKeys.map((key) => ({ subject: { kind: "write", key }, value: savedValueOf(key), pods }));
  await writeSavedFile(path, async (append) => {
    const volumes: SavedVolume[] = [];
    for (const { pod, ordinal } of members) {
      const frame = await append(inLargeChunks([archiveEnd]));
      volumes.push({ pod, section: "network", ordinal, images: [], files: 0, diskBytes: 0, frame });
    }
    const manifest = {
      system: "custom",
      names: ["simulated"],
      savedAt: "1970-01-01T00:00:00Z",
      generation: 1,
      isClean: true,
      wasUpgraded: false,
      genesis: { hasSetup: false, twins: [] },
      hasFixedAddresses: false,
      configMaps: {},
      volumes,
      sample: { ...emptySample, items },
    };
    return { keys: { rootSecret: "ab".repeat(32), secrets: {} }, manifest };
  });
}
