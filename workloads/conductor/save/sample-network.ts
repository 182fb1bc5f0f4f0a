/** Reads the sample that later runs compare a saved network with. */

import { comparedPods } from "../../../schema/network/groups.ts";
import { type Endpoint, readBackPods } from "../../../schema/run/spec.ts";
import type { SampleRequest } from "../../../schema/saved/api.ts";
import { type SavedItem, type SavedSample, type SavedSubject, seriesOf } from "../../../schema/saved/sample.ts";
import type { ConnectorModule } from "../../core/connector.ts";
import type { LedgerConnector } from "../../core/ledger-reader.ts";
import { mapLimited } from "../../core/map-limited.ts";
import { differenceOf, readSubject, type SubjectReaders } from "../../core/saved-subjects.ts";
import type { PresetBlockReader } from "../../core/whole-answers.ts";
import { findFirstBlock, ifAnswered, isGenesisOrNext, rankWitnesses } from "../replay/witnesses.ts";

const sampled = { heights: 32, keys: 200, workers: 4, podsPerGroup: 12 };
/** The sample becomes part of the run specification, which must fit into a ConfigMap. */
const maxAnswerBytesPerHeight = 8_000;

interface Sampling extends SampleRequest {
  readonly sample: SavedSample;
  readonly over: AbortSignal;
}

/** @throws the reason of `over` if it aborts, because a partial sample could omit all old data */
export async function sampleNetwork(
  { spec, depth }: SampleRequest,
  system: Pick<ConnectorModule, "connect" | "blocks">,
  over: AbortSignal,
): Promise<SavedSample> {
  const sampling: Sampling = { spec, depth, sample: { items: [], pruned: [], disputed: 0 }, over };
  const blocks = system.blocks?.(spec.parameters);
  if (blocks !== undefined)
    for (const pods of sampledGroups(comparedPods(spec.endpoints))) await sampleChain(sampling, blocks, pods);
  await sampleWrites(sampling, system);
  return {
    ...sampling.sample,
    pruned: [...new Map(sampling.sample.pruned.map((one) => [JSON.stringify(one), one])).values()],
  };
}

/** Returns up to `count` evenly spaced indexes of a list, including its first and its last. */
function spread(length: number, count: number): number[] {
  const size = Math.min(length, count);
  return Array.from({ length: size }, (_, index) => Math.round((index * (length - 1)) / Math.max(1, size - 1)));
}

const someOf = <Item>(items: readonly Item[], count: number): Item[] =>
  spread(items.length, count).map((index) => items[index] as Item);

/** Groups can run different programs, so each has its own values. */
const sampledGroups = (pods: readonly Endpoint[]): Endpoint[][] =>
  [...Map.groupBy(pods, ({ group }) => group).values()].map((group) => someOf(group, sampled.podsPerGroup));

/** Returns the value that pods agree on. A write is also expected of pods that do not serve reads now, such as followers. */
async function readItem(
  { sample, over }: Sampling,
  readers: SubjectReaders,
  pods: readonly Endpoint[],
  subject: SavedSubject,
): Promise<SavedItem | undefined> {
  over.throwIfAborted();
  const responses = await Promise.all(
    pods.map(async (pod) => ({ pod: pod.pod, ...(await readSubject(readers, pod, subject)) })),
  );
  const served = responses.filter(({ status }) => status === "served");
  const value = served[0]?.text;
  if (value === undefined) return undefined;
  if (served.some(({ text }) => differenceOf(subject, value, text, readers) !== undefined)) {
    sample.disputed += 1;
    return undefined;
  }
  const holders = subject.kind === "write" ? responses.filter(({ status }) => status !== "absent") : served;
  return { subject, value, pods: holders.map(({ pod }) => pod) };
}

async function sampleChain(sampling: Sampling, reader: PresetBlockReader, pods: readonly Endpoint[]): Promise<void> {
  const { sample, depth } = sampling;
  const access = { reader, settings: { depth } };
  const witnesses = await rankWitnesses(access, pods);
  const [highest] = witnesses;
  // A pod that has synced from a snapshot starts later than the others.
  const starts = await Promise.all(
    witnesses.map(async ({ endpoint, final }) => {
      const block = await findFirstBlock(access, endpoint, final);
      return block === undefined || block.height > final ? [] : { ...block, endpoint };
    }),
  );
  const [first] = starts.flat().sort((one, other) => one.height - other.height);
  if (highest === undefined || first === undefined) return;
  sample.finalHeight ??= highest.final;
  for (const start of starts.flat())
    if (!(await isGenesisOrNext(access, start.endpoint, start)))
      sample.pruned.push({ pod: start.endpoint.pod, series: "block" });
  const heights = spread(highest.final - first.height + 1, sampled.heights).map((offset) => first.height + offset);
  const items = await mapLimited(heights, (height) => {
    const finalAt = witnesses.filter(({ final }) => final >= height).map(({ endpoint }) => endpoint);
    return sampleHeight(sampling, reader, finalAt, height);
  });
  sample.items.push(...items.flat());
}

async function sampleHeight(
  sampling: Sampling,
  blocks: PresetBlockReader,
  pods: readonly Endpoint[],
  height: number,
): Promise<SavedItem[]> {
  const read = (subject: SavedSubject) => readItem(sampling, { blocks }, pods, subject);
  const hash = await read({ kind: "block", height });
  const holder = pods.find(({ pod }) => hash?.pods.includes(pod));
  const block = holder && (await ifAnswered(blocks.block(holder, height)));
  if (holder === undefined || block === undefined) return [];
  const items = [
    hash,
    await read({ kind: "transactions", height }),
    blocks.state && (await read({ kind: "state", height })),
  ];
  const requests =
    blocks.wholeAnswers?.requestsFor(height, block, () => undefined).filter(({ isOptional }) => !isOptional) ?? [];
  let bytesLeft = maxAnswerBytesPerHeight / sampledGroups(comparedPods(sampling.spec.endpoints)).length;
  // Each height starts with another request, so that the size limit does not always exclude the same ones.
  const turn = height % requests.length;
  for (const { method, params } of [...requests.slice(turn), ...requests.slice(0, turn)]) {
    const subject = { kind: "answer", height, method, params } as const;
    const item = await read(subject);
    if (item === undefined) {
      const isEmptyList = Array.isArray(await ifAnswered(Promise.resolve(blocks.wholeAnswers?.read(holder, subject))));
      // The indexes of the latest block may not be written yet.
      if (!isEmptyList && height !== sampling.sample.finalHeight)
        sampling.sample.pruned.push(...pods.map(({ pod }) => ({ pod, series: seriesOf(subject) })));
    } else if (item.value.length <= bytesLeft) {
      bytesLeft -= item.value.length;
      items.push(item);
    }
  }
  return items.filter((item) => item !== undefined);
}

/** Samples the keys that the load writes only once in a run, and those of the file that the network started from. */
async function sampleWrites(sampling: Sampling, system: Pick<ConnectorModule, "connect">): Promise<void> {
  const { spec, sample } = sampling;
  const { earlierWrites: _, ...withoutLoad } = { ...spec, operations: {} };
  const inherited = new Set(
    spec.saved?.sample.items.flatMap(({ subject }) => (subject.kind === "write" ? subject.key : [])),
  );
  const workers = Math.min(spec.workers, sampled.workers);
  const pods = sampledGroups(readBackPods(spec)).flat();
  for (let worker = 0; worker < workers; worker += 1) {
    const connector: LedgerConnector = await system.connect(withoutLoad, { worker });
    try {
      if (connector.readBackAt === undefined) return;
      const own = connector.sampledKeys?.(Math.ceil(sampled.keys / workers)) ?? [];
      const keys = worker === 0 ? [...someOf([...inherited], sampled.keys), ...own] : own;
      const items = await mapLimited(keys, (key) => readItem(sampling, connector, pods, { kind: "write", key }), 8);
      sample.items.push(...items.filter((item) => item !== undefined));
    } finally {
      await connector.close();
    }
  }
}
