import { connect, type Socket } from "node:net";
import { applyUpdate, Doc, encodeStateAsUpdate, encodeStateVector } from "yjs";

const hello = 0;
const version = 1;
const update = 2;
const change = 3;
const alive = 4;
const markLength = 12;

/** A Yjs client that connects to a mesh peer as its neighbour, using the wire protocol in nodes/mesh/README.md. */
export class YjsPeer {
  readonly document = new Doc();
  readonly #socket: Socket;
  readonly #beat: NodeJS.Timeout;
  #rest = Buffer.alloc(0);

  constructor(name: string, port: number) {
    this.#socket = connect(port, "127.0.0.1");
    this.#beat = setInterval(() => this.#send(alive), 500);
    this.#socket.on("data", (chunk: Buffer) => this.#read(chunk));
    this.#send(hello, Buffer.from(name));
    this.#send(version, encodeStateVector(this.document));
    this.document.on("update", (bytes: Uint8Array, origin: unknown) => {
      if (origin !== this) this.#send(update, bytes);
    });
  }

  get entries() {
    return this.document.getMap("entries");
  }

  close(): void {
    clearInterval(this.#beat);
    this.#socket.destroy();
  }

  #send(kind: number, data: Uint8Array = new Uint8Array()): void {
    const header = Buffer.alloc(5);
    header.writeUInt32BE(data.length + 1);
    header[4] = kind;
    this.#socket.write(Buffer.concat([header, data]));
  }

  #read(chunk: Buffer): void {
    this.#rest = Buffer.concat([this.#rest, chunk]);
    while (this.#rest.length >= 4 && this.#rest.length >= 4 + this.#rest.readUInt32BE()) {
      const end = 4 + this.#rest.readUInt32BE();
      const kind = this.#rest[4];
      const data = this.#rest.subarray(5, end);
      if (kind === version) this.#send(update, encodeStateAsUpdate(this.document, data));
      if (kind === update) applyUpdate(this.document, data, this);
      if (kind === change) applyUpdate(this.document, data.subarray(markLength), this);
      this.#rest = this.#rest.subarray(end);
    }
  }
}
