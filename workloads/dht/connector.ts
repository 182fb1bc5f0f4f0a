import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { z } from "zod";
import { log } from "../../nodes/shared/log.ts";
import type { Endpoint, RunSpec } from "../../schema/run/spec.ts";
import type { ConnectOptions, Connector, Member, OperationContext, Outcome } from "../core/connector.ts";
import type { Attempt } from "../core/exchange.ts";
import { hashText, seededRandom } from "../core/random.ts";
import type { Tables } from "../core/write-parquet.ts";
import { MeasurementStore } from "./measurement-store.ts";
import { DhtMember, type DhtResponse, peerIdOf } from "./member.ts";
import { DhtSamples } from "./samples.ts";

/** The workload parameters of schema/systems/dht.ts, resolved to bytes and milliseconds. */
const parametersSchema = z.strictObject({ valueSize: z.int().min(1), settle: z.number().min(0) });

const peerIdLimitMs = 30_000;
const ledgerLimitMs = 60_000;
const maxDiagnosedLookups = 50;
const diagnosisLimitMs = 10_000;

/** A published record, the member that published it (`from`), and the member that must look it up (`by`). */
interface Lookup {
  readonly cid: string;
  readonly from: DhtMember;
  readonly by: DhtMember;
}

/**
 * Connects the DHT scheduler. Members take turns publishing a record, and all other members then look it up
 * concurrently. Unreachable members are skipped until they respond again.
 */
export async function connect(spec: RunSpec, { credentials }: ConnectOptions): Promise<Connector> {
  const { valueSize, settle } = parametersSchema.parse(spec.parameters);
  const fleets = [...new Set(spec.endpoints.map(({ group }) => group))];
  const members = spec.endpoints.map((endpoint) => new DhtMember(endpoint, fleets.join(",")));
  const peerIds = await Promise.all(spec.endpoints.map((endpoint) => peerIdOf(endpoint, peerIdLimitMs)));
  const url = credentials === undefined ? undefined : (await readFile(join(credentials, "url"), "utf8")).trim();
  const ledger = url === undefined ? undefined : MeasurementStore.connect(url, fleets);
  const samples = new DhtSamples();
  let missed: Lookup[] = [];
  let tables: Tables = {};
  let turn = seededRandom(spec.seed).below(members.length);

  const next = (): DhtMember | undefined => {
    for (const _ of members) {
      const member = members[turn++ % members.length];
      if (member?.isOnline) return member;
    }
    return undefined;
  };
  const note = (member: DhtMember, requestedAt: Date, answer: DhtResponse | Attempt, cid: string, step?: string) => {
    const peer = peerIds[member.endpoint.ordinal] ?? "";
    if ("kind" in answer) {
      if (answer.kind === "failure") ledger?.markOffline(peer, requestedAt);
      return undefined;
    }
    samples.routingTable(member.endpoint.ordinal, member.client, answer.routingTableSize);
    ledger?.add({
      peer,
      cid,
      routingTableSize: answer.routingTableSize,
      seconds: answer.durationMs / 1000,
      error: answer.error ?? null,
      createdAt: new Date(),
      ...(step === undefined ? {} : { step }),
    });
    return answer;
  };

  const provide = async (context: OperationContext): Promise<Outcome> => {
    const member = context.endpoint === undefined ? next() : members[context.endpoint];
    if (member === undefined) return { ok: false, code: "unreachable", endpoint: -1, attempts: 0 };
    const requestedAt = new Date();
    const response = await member.provide(randomContent(context, spec.run, valueSize), context);
    const answer = note(member, requestedAt, response, "cid" in response ? response.cid : "", "provide");
    const outcome = outcomeOf(member, response);
    if (answer === undefined || !outcome.ok) return outcome;
    samples.provided(member.client, answer);
    const others = members.filter((other) => other !== member && other.isOnline);
    const subjects = others.map((by): Lookup => ({ cid: answer.cid, from: member, by }));
    return { ...outcome, next: { afterMs: settle, operation: "find", subjects } };
  };
  const find = async (context: OperationContext): Promise<Outcome> => {
    const { cid, from, by } = context.subject as Lookup;
    const requestedAt = new Date();
    const response = await by.find(cid, context);
    const outcome = outcomeOf(by, response);
    if (outcome.code === "not_found") missed.push({ cid, from, by });
    samples.found({ from: from.client, by: by.client, answer: note(by, requestedAt, response, cid) });
    return outcome;
  };

  return {
    followUps: ["find"],
    targetsEndpoints: true,
    operations: { provide, find },
    requests: {
      provide: { method: "POST", path: "/provide" },
      find: { method: "POST", path: "/retrieve/{cid}" },
    },
    measureDuring: async ({ begun, ended }) => {
      await begun;
      samples.reset();
      missed = [];
      await ended;
      return {};
    },
    measureAfter: async () => {
      const ended = await ledger?.finish(ledgerLimitMs);
      tables = ended?.tables ?? {};
      if (ended?.missing !== undefined)
        log("error", "the database was unavailable at the end", { missing: ended.missing });
      const measured = samples.measurements([...new Set(members.map(({ client }) => client))]);
      const note = [await diagnoseMissedLookups(missed), ended?.missing]
        .filter((text) => text !== undefined)
        .join("; ");
      const { found_ratio: found } = measured;
      return note === "" || found === undefined ? measured : { ...measured, found_ratio: { ...found, note } };
    },
    tables: async () => tables,
    close: async () => {
      await Promise.all([...members.map((member) => member.close()), ledger?.close()]);
    },
  };
}

/**
 * Diagnoses failed lookups by retrying them. A record that was still propagating is found on retry, whereas a record
 * that never reached the closest members is not.
 */
async function diagnoseMissedLookups(missed: readonly Lookup[]): Promise<string | undefined> {
  if (missed.length === 0) return undefined;
  const again = missed.slice(0, maxDiagnosedLookups).map(async ({ cid, by }) => {
    const endMs = performance.now() + diagnosisLimitMs;
    const context = { sequence: 0, random: seededRandom(0), headers: {}, remainingMs: () => endMs - performance.now() };
    return outcomeOf(by, await by.find(cid, context)).ok;
  });
  const late = (await Promise.all(again)).filter((found) => found).length;
  const lost = again.length - late;
  return [
    `lookups that found nothing: ${missed.length}`,
    ...(late === 0 ? [] : [`found on retry, so the record was still propagating: ${late}`]),
    ...(lost === 0 ? [] : [`not found on retry, so none of the members that should hold the record has it: ${lost}`]),
  ].join("; ");
}

/**
 * Generates random content that is unique to the operation and the run, because a network keeps the records of earlier
 * runs.
 */
function randomContent({ random, sequence }: OperationContext, run: string, size: number): Uint8Array {
  const content = Uint8Array.from({ length: size }, () => random.below(256));
  const view = new DataView(content.buffer);
  view.setUint32(0, sequence);
  view.setUint32(4, hashText(run));
  return content;
}

function outcomeOf({ endpoint: { ordinal: endpoint } }: DhtMember, response: DhtResponse | Attempt): Outcome {
  const failed = (code: string): Outcome => ({ ok: false, code, endpoint, attempts: 1 });
  if ("kind" in response) {
    return response.kind === "failure"
      ? failed(response.code)
      : { ...failed(`http_${response.status}`), answer: response.body };
  }
  if (response.error === undefined) return { ok: true, endpoint, attempts: 1 };
  return { ...failed(response.error === "not found" ? "not_found" : "error"), message: response.error };
}

/** The timeout for a role query. It is enough for a healthy member, and a hung member is treated as down. */
const roleLimitMs = 250;

/**
 * Returns a member's role, which is the name of its client configuration, or undefined if it does not respond within
 * 250 ms.
 */
export async function role(endpoint: Endpoint): Promise<Member | undefined> {
  const { pod, ordinal, attributes } = endpoint;
  return await peerIdOf(endpoint, roleLimitMs).then(
    () => ({ pod, ordinal, role: attributes?.client ?? "default" }),
    () => undefined,
  );
}
