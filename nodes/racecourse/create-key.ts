/**
 * `create-key.ts <key file> <address file>` writes a new key for `RACECOURSE_KEY_FILE`, and the addresses of all its accounts,
 * one per line. A chain on which gas costs something funds these addresses in its genesis.
 */
import { randomBytes } from "node:crypto";
import { writeFile } from "node:fs/promises";
import { log } from "../shared/log.ts";
import { deriveAccounts } from "./accounts.ts";
import { maxPlayers } from "./settings.ts";

const [keyFile, addressFile] = process.argv.slice(2);
if (keyFile === undefined || addressFile === undefined) {
  log("error", "usage: create-key.ts <key file> <address file>");
  process.exit(3);
}
const key = randomBytes(32).toString("hex");
const { deployer, players } = deriveAccounts(key, maxPlayers);
await writeFile(keyFile, `${key}\n`);
await writeFile(addressFile, [deployer, ...players].map(({ address }) => `${address}\n`).join(""));
