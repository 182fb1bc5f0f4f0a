import { createConnection, type Socket } from "node:net";
import type { CustomConnector } from "orrery";

/** Connects to the primary, which alone takes writes: the others know where it is. */
export const connect: CustomConnector["connect"] = async ({ host, port }) => {
  const member = new Connection(host, port);
  const state = async (name: string) =>
    new RegExp(`^${name}:(\\S+)`, "m").exec((await member.ask("INFO", "replication")) ?? "")?.[1];
  const primary = await state("master_host");
  const redis = primary === undefined ? member : new Connection(primary, Number(await state("master_port")));
  return {
    set: ({ key, value }) => redis.ask("SET", key, value),
    get: ({ key }) => redis.ask("GET", key),
    role: () => state("role"),
  };
};

interface Waiting {
  readonly resolve: (reply: string | null) => void;
  readonly reject: (error: Error) => void;
}

/** Commands and replies over one connection, in the order in which they were sent. */
class Connection {
  readonly #socket: Socket;
  readonly #waiting: Waiting[] = [];
  #received = "";

  constructor(host: string, port: number) {
    this.#socket = createConnection({ host, port }).setEncoding("latin1");
    this.#socket.on("data", (text) => this.#read(String(text)));
    this.#socket.on("error", (error) => this.#end(error));
    this.#socket.on("close", () => this.#end(new Error("closed")));
  }

  ask(...words: readonly string[]): Promise<string | null> {
    return new Promise((resolve, reject) => {
      if (this.#socket.destroyed) return reject(new Error("closed"));
      this.#waiting.push({ resolve, reject });
      const parts = words.map((word) => `$${Buffer.byteLength(word)}\r\n${word}\r\n`);
      this.#socket.write(`*${words.length}\r\n${parts.join("")}`);
    });
  }

  /** Replies are `+text`, `-error`, `:number`, or `$length` with as many bytes in the next line; length -1 is no value. */
  #read(text: string): void {
    this.#received += text;
    for (;;) {
      const [line, kind, rest = ""] = /^([-+:$])(.*)\r\n/.exec(this.#received) ?? [];
      if (line === undefined) return;
      const length = kind === "$" && rest !== "-1" ? Number(rest) + 2 : 0;
      if (this.#received.length < line.length + length) return;
      const value = this.#received.slice(line.length, line.length + length - 2);
      this.#received = this.#received.slice(line.length + length);
      const { resolve, reject } = this.#waiting.shift() as Waiting;
      if (kind === "-") reject(new Error(rest));
      else resolve(kind === "$" ? (rest === "-1" ? null : Buffer.from(value, "latin1").toString()) : rest);
    }
  }

  #end(error: Error): void {
    for (const { reject } of this.#waiting.splice(0)) reject(error);
  }
}
