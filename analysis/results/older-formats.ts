import { z } from "zod";
import { median } from "../metrics/numbers.ts";

const olderSpecSchema = z.looseObject({ pods: z.looseObject({}) });

/** Upgrades a `spec.json` to the current format by removing the obsolete commands for killing and pausing members. */
export function upgradeRunSpec(document: unknown): unknown {
  const { data } = olderSpecSchema.safeParse(document);
  if (data === undefined) return document;
  const { crash: _crash, pause: _pause, ...pods } = data.pods;
  return { ...data, pods };
}

const olderWorkerResultSchema = z.looseObject({
  operations: z.record(z.string(), z.looseObject({ inclusion: z.string().optional() })),
  held: z
    .array(
      z.object({
        ordinal: z.number(),
        before: z.number().nullable(),
        after: z.number().nullable(),
        seconds: z.number(),
      }),
    )
    .optional(),
  anchors: z.object({ sampled: z.number(), unread: z.number(), anchored: z.number(), failed: z.number() }).optional(),
  reference: z
    .object({
      transfers: z.number(),
      windows: z.array(z.object({ sender: z.string(), seconds: z.number(), cpuSeconds: z.number() })),
      problem: z.string().optional(),
    })
    .optional(),
});
type OlderWorkerResult = z.output<typeof olderWorkerResultSchema>;

/**
 * Upgrades a `worker.json` to the current format. Older files had a separate field for each system-specific metric. A
 * document that cannot be parsed is returned unchanged, so that the schema reports the problem.
 */
export function upgradeWorkerResult(document: unknown): unknown {
  const { data } = olderWorkerResultSchema.safeParse(document);
  if (data === undefined) return document;
  const { held, anchors, reference, operations, ...rest } = data;
  const own = {
    ...(held && { member_rate: memberRate(held) }),
    ...(anchors && {
      bad_anchors: { value: anchors.unread + anchors.failed },
      anchored_ratio: { part: anchors.anchored, of: anchors.sampled },
    }),
    ...(reference && referenceOf(reference)),
  };
  return {
    ...rest,
    operations: Object.fromEntries(
      Object.entries(operations).map(([name, { inclusion, ...operation }]) => [
        name,
        { ...operation, ...(inclusion !== undefined && { times: { inclusion } }) },
      ]),
    ),
    ...(Object.keys(own).length > 0 && { own }),
  };
}

function memberRate(held: NonNullable<OlderWorkerResult["held"]>): unknown {
  const silent = held.find(({ before, after, seconds }) => before === null || after === null || seconds === 0);
  if (silent !== undefined) return { problem: `member ${silent.ordinal} did not say how many events it held` };
  const rates = held.map(({ ordinal, before, after, seconds }) => [
    ordinal,
    Math.max(0, (after ?? 0) - (before ?? 0)) / seconds,
  ]);
  return { members: Object.fromEntries(rates) };
}

function referenceOf({
  transfers,
  windows,
  problem,
}: NonNullable<OlderWorkerResult["reference"]>): Record<string, unknown> {
  if (problem !== undefined) return { reference_rate: { problem }, reference_ratio: { problem } };
  const side = (name: string) => {
    const own = windows.filter(({ sender }) => sender === name);
    return {
      rate: transfers / median(own.map(({ seconds }) => seconds)),
      cpu_ms: (1000 * median(own.map(({ cpuSeconds }) => cpuSeconds))) / transfers,
    };
  };
  const raw = side("raw");
  const connector = side("connector");
  const ratio = connector.rate / raw.rate;
  const reference = { windows: windows.length / 2, transfers, raw, connector, ratio };
  return { reference_rate: { value: raw.rate }, reference_ratio: { value: ratio, reference } };
}
