import { z } from "zod";
import { fileInputError } from "../../schema/errors.ts";
import type { KvClient, MemberLog, MemberStatus, RetryOptions } from "./client.ts";
import type { DeployedStore } from "./store.ts";

/** The result of a command, as text for display and as data for JSON output. */
export interface KvCommandResult {
  readonly text: string;
  readonly data: unknown;
}

/** The store interfaces that commands operate on. */
export interface Store {
  readonly client: KvClient;
  readonly pods: Pick<DeployedStore, "kill" | "pause" | "resume" | "reconfigure">;
}

/** The cancellation, retry and progress settings for one command. */
export interface KvCommandContext extends RetryOptions {
  /** Called with progress messages during a long command. */
  readonly tell: (text: string) => void;
}

interface Command {
  readonly usage: string;
  readonly does: string;
  /** @throws InputError if the arguments are invalid */
  readonly run: (store: Store, words: readonly string[], call: KvCommandContext) => Promise<KvCommandResult>;
}

const key = z.string().min(1, "a key must not be empty");
const value = z.string();
/**
 * Accepts a pod name or, for compatibility with the OmniPaxos demo, a port: 8001 means `kv-0`, 8002 means `kv-1`, and
 * so on.
 */
const member = z
  .string()
  .regex(/^(800[1-9]|kv-[0-8])$/, {
    error: ({ input }) => `"${input}" is not a member; use 8001 or kv-0 for the first`,
  })
  .transform((text) => (text.startsWith("800") ? podOf(Number(text) - 8001) : text));

const podOf = (ordinal: number): string => `kv-${ordinal}`;

const commands: Readonly<Record<string, Command>> = {
  put: defineCommand(
    "put <key> <value> [member]",
    "write a value",
    z.tuple([key, value, member.optional()]),
    async (store, [key, value, at], call) => {
      const written = await store.client.put(key, value, at, call);
      return { text: `written by ${written.member}, entry ${written.index}`, data: { key, ...written } };
    },
  ),
  get: defineCommand(
    "get <key> [member]",
    "read the latest value, or one member's local value",
    z.tuple([key, member.optional()]),
    async (store, [key, at], call) => {
      const read = await store.client.get(key, at, call);
      return { text: read.value ?? `${key} has no value`, data: read };
    },
  ),
  delete: defineCommand(
    "delete <key> [member]",
    "delete a key",
    z.tuple([key, member.optional()]),
    async (store, [key, at], call) => {
      const { existed, ...deleted } = await store.client.delete(key, at, call);
      const text = `${existed ? "deleted" : "there was nothing to delete"} by ${deleted.member}, entry ${deleted.index}`;
      return { text, data: { key, existed, ...deleted } };
    },
  ),
  reconfigure: defineCommand(
    "reconfigure <members>",
    "change the number of members",
    z.tuple([z.coerce.number("the member count must be a number").int()]),
    async (store, [replicas], { signal, tell }) => {
      const state = await store.pods.reconfigure(replicas, tell, signal);
      return { text: `the members are ${state.members.map(podOf).join(", ")}`, data: state };
    },
  ),
  status: defineCommand("status", "show the leader and the members", z.tuple([]), async (store, _, call) => {
    const members = await store.client.status(call);
    return { text: statusText(members), data: members };
  }),
  log: defineCommand(
    "log [member]",
    "show the newest entries of a member's log",
    z.tuple([member.optional()]),
    async (store, [at], call) => {
      const log = await store.client.log(at, call);
      return { text: logText(log), data: log };
    },
  ),
  kill: memberCommand("kill", "crash a member; Kubernetes restarts it", "was killed", "killed"),
  pause: memberCommand("pause", "stop a member's processes, as `docker pause` does", "is paused", "paused"),
  resume: memberCommand("resume", "resume a paused member", "is resumed", "resumed"),
  help: defineCommand("help", "show this list", z.tuple([]), async () => ({
    text: helpText(),
    data: Object.values(commands).map(({ usage, does }) => ({ usage, does })),
  })),
};

/** Defines a command that acts on one member. The result data holds the member's name under the key `dataKey`. */
function memberCommand(verb: "kill" | "pause" | "resume", does: string, pastTense: string, dataKey: string): Command {
  return defineCommand(`${verb} <member>`, does, z.tuple([member]), async (store, [at]) => {
    await store.pods[verb](at);
    return { text: `${at} ${pastTense}`, data: { [dataKey]: at } };
  });
}

function statusText(members: readonly MemberStatus[]): string {
  const lines = members.map(({ pod, view, problem }) => {
    if (view === undefined) return problem;
    const { role, keys, decidedIndex, compactedIndex } = view;
    return `${pod}  ${role.padEnd(9)}  ${keys} keys, ${decidedIndex} entries, ${decidedIndex - compactedIndex} of them in the log`;
  });
  const group = members
    .flatMap(({ view }) => view ?? [])
    .reduce<MemberStatus["view"]>(
      (newest, view) => (view.configurationId > (newest?.configurationId ?? 0) ? view : newest),
      undefined,
    );
  if (group === undefined) return [...lines, "no member responds"].join("\n");
  return [...lines, `configuration ${group.configurationId}: ${group.members.map(podOf).join(", ")}`].join("\n");
}

/**
 * Formats a member's log, showing which member accepted each request. The first number of a proposal ID is that
 * member's ordinal plus one. A member resubmits its proposals after it loses its leader; these duplicates have no
 * effect.
 */
function logText({ member, compactedIndex, appliedIndex, digest, entries }: MemberLog): string {
  const lines = entries.map((entry, place) => {
    const { index, proposal } = entry;
    const by = podOf(Number.parseInt(proposal, 10) - 1);
    const isCopy = entries.slice(0, place).some((before) => before.proposal === proposal);
    const what = entryText(entry).padEnd(20);
    return `${String(index).padStart(6)}  ${what}  by ${by}${isCopy ? ", duplicate, ignored" : ""}`;
  });
  const trimmed = compactedIndex === 0 ? [] : [`entries 1 to ${compactedIndex} are compacted; their effects are kept`];
  return [`${member}:`, ...trimmed, ...lines, `digest of all ${appliedIndex}: ${digest.slice(0, 16)}`].join("\n");
}

/** Formats a log entry like the command that wrote it. Keys and values may be any bytes. */
function entryText({ operation, key, value, valueSize = 0 }: MemberLog["entries"][number]): string {
  const textOf = (bytes: Buffer) => {
    const text = bytes.toString();
    return /^[^\s"\p{Cc}]+$/u.test(text) ? text : JSON.stringify(text);
  };
  const command = key === "" ? operation : `${operation} ${textOf(percentDecoded(key))}`;
  if (value === undefined) return command;
  const start = percentDecoded(value);
  return `${command} ${textOf(start)}${start.length < valueSize ? `… (${valueSize} bytes)` : ""}`;
}

/** Unlike `decodeURIComponent`, this accepts bytes that are not UTF-8, such as a value that is cut inside a character. */
const percentDecoded = (text: string): Buffer =>
  Buffer.from(
    text.replaceAll(/%([\da-f]{2})/gi, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16))),
    "latin1",
  );

/** Executes one command, entered at the prompt or passed as command-line arguments. */
export async function executeKvCommand(
  store: Store,
  [name = "", ...words]: readonly string[],
  call: KvCommandContext,
): Promise<KvCommandResult> {
  const found = Object.hasOwn(commands, name) ? commands[name] : undefined;
  if (found === undefined) {
    throw fileInputError("", `there is no command "${name}".`, `Write ${commandNames.join(", ")}.`);
  }
  return await found.run(store, words, call);
}

export const commandNames = Object.keys(commands);

/** Returns the help text, with one line per command. */
export function helpText(): string {
  const width = Math.max(...Object.values(commands).map(({ usage }) => usage.length));
  return Object.values(commands)
    .map(({ usage, does }) => `${usage.padEnd(width)}  ${does}`)
    .join("\n");
}

function defineCommand<Args extends z.ZodType>(
  usage: string,
  does: string,
  words: Args,
  run: (store: Store, words: z.output<Args>, call: KvCommandContext) => Promise<KvCommandResult>,
): Command {
  return {
    usage,
    does,
    run: async (store, given, call) => {
      const parsed = words.safeParse(given);
      if (parsed.success) return await run(store, parsed.data, call);
      const wrong = parsed.error.issues.find(({ path }) => path.length > 0)?.message;
      throw fileInputError("", `${wrong ?? "invalid arguments"}: ${usage}`);
    },
  };
}
