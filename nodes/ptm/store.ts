import { createHash, randomUUID } from "node:crypto";
import { mkdir, open, readdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { messageOf } from "../../schema/errors.ts";
import { HttpError } from "./http-error.ts";
import { hashBytes, hashOf, type SealedPayload, sealedSchema } from "./payload.ts";

/**
 * Stores payloads on disk, one file per payload, named after its hash. Each file starts with the SHA-256 of the
 * remaining content. It is written to a temporary path, flushed and renamed, and then its folder is flushed, so stored
 * payloads survive a crash intact.
 */
export class PayloadStore {
  readonly #folder: string;

  private constructor(folder: string) {
    this.#folder = folder;
  }

  /** Opens the store, creating its folder if needed, and removes partial files left by a crash. */
  static async open(dataDir: string): Promise<PayloadStore> {
    const folder = join(dataDir, "payloads");
    await mkdir(folder, { recursive: true, mode: 0o700 });
    const halfWritten = (await readdir(folder)).filter((name) => name.endsWith(".part"));
    await Promise.all(halfWritten.map((name) => rm(join(folder, name))));
    await flushFolder(dataDir);
    return new PayloadStore(folder);
  }

  /** Returns the number of stored payloads. */
  async count(): Promise<number> {
    return (await readdir(this.#folder)).filter((name) => !name.endsWith(".part")).length;
  }

  /** Stores a payload under its hash, replacing any existing one. Resolves once the payload is on disk. */
  async save(sealed: SealedPayload): Promise<string> {
    const hash = hashOf(sealed);
    const path = this.#pathOf(hash);
    const body = JSON.stringify(sealed);
    const part = `${path}.${randomUUID()}.part`;
    try {
      await writeFile(part, `${digestOf(body)}\n${body}`, { flag: "wx", mode: 0o600, flush: true });
      await rename(part, path);
    } catch (error) {
      await rm(part, { force: true });
      throw new HttpError(500, `the payload cannot be kept: ${messageOf(error)}`, { cause: error });
    }
    await flushFolder(this.#folder);
    return hash;
  }

  /**
   * Returns the payload for a hash, or undefined if there is none.
   *
   * @throws HttpError 500 if the payload's file is corrupted.
   */
  async find(hash: string): Promise<SealedPayload | undefined> {
    const path = this.#pathOf(hash);
    const text = await readFile(path, "utf8").catch((error: NodeJS.ErrnoException) => {
      if (error.code === "ENOENT") return undefined;
      throw error;
    });
    if (text === undefined) return undefined;
    const split = text.indexOf("\n");
    const body = text.slice(split + 1);
    if (text.slice(0, split) !== digestOf(body)) {
      throw corruptFileError(path, "its checksum does not match");
    }
    const sealed = sealedSchema.parse(JSON.parse(body));
    if (hashOf(sealed) !== hash) {
      throw corruptFileError(path, "it holds another payload");
    }
    return sealed;
  }

  #pathOf(hash: string): string {
    const bytes = Buffer.from(hash, "base64");
    if (bytes.length !== hashBytes) {
      throw new HttpError(400, `a payload is named by ${hashBytes} bytes in base64; these are ${bytes.length}`);
    }
    return join(this.#folder, bytes.toString("hex"));
  }
}

const digestOf = (text: string): string => createHash("sha256").update(text).digest("hex");

function corruptFileError(path: string, why: string): HttpError {
  return new HttpError(
    500,
    `the payload file ${path} is damaged: ${why}. Restore it, or copy it from its sender's volume`,
  );
}

async function flushFolder(folder: string): Promise<void> {
  const handle = await open(folder, "r");
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}
