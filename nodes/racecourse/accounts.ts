import { SigningKey, Wallet } from "ethers";
import { deriveKey } from "../../schema/derived-keys.ts";

/** The accounts that this program signs with. Their private keys never leave the process. */
export interface Accounts {
  /**
   * The account that deploys the contract. It sends no other transactions, so the contract's address is determined by
   * its key.
   */
  readonly deployer: Wallet;
  readonly players: readonly Wallet[];
}

/**
 * Derives the accounts from the content of a key file. Account 0 is the deployer, and the others are players. All
 * replicas with the same key have the same accounts, so the genesis block can fund them.
 *
 * @throws Error if the text is not 32 bytes in hex. The message does not include the text.
 */
export function deriveAccounts(keyText: string, players: number): Accounts {
  const hex = keyText.trim();
  if (!/^[0-9a-f]{64}$/.test(hex)) throw new Error("the key file does not hold 32 bytes in lower-case hex");
  const account = (number: number): Wallet =>
    new Wallet(new SigningKey(deriveKey(hex, `racecourse/${number}/secp256k1`)));
  return { deployer: account(0), players: Array.from({ length: players }, (_, index) => account(index + 1)) };
}
