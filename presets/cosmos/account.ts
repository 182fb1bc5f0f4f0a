import { fromBech32, toBase64, toBech32 } from "@cosmjs/encoding";
import { DirectSecp256k1Wallet, encodePubkey, makeAuthInfoBytes, makeSignDoc } from "@cosmjs/proto-signing";
import type { Coin } from "cosmjs-types/cosmos/base/v1beta1/coin";
import { TxBody, TxRaw } from "cosmjs-types/cosmos/tx/v1beta1/tx";
import type { Any } from "cosmjs-types/google/protobuf/any";

/** Everything in a transaction that its signature covers. */
export interface SignedFields {
  readonly messages: readonly Any[];
  readonly memo: string;
  readonly gas: number;
  readonly fee: readonly Coin[];
  readonly chainId: string;
  readonly accountNumber: bigint;
  readonly sequence: number;
}

/** An account that signs transactions. */
export class Account {
  readonly address: string;
  /** The address of the validator that this account operates, if it has created one. */
  readonly validatorAddress: string;
  /** The public key as it appears in transactions. */
  readonly publicKey: Any;
  /** The account number, and the lowest sequence that no known block has used. Undefined until a node has returned them. */
  state: { readonly accountNumber: bigint; sequence: number } | undefined;
  /** The height of the account's last known transaction. */
  height = 0;
  readonly #wallet: DirectSecp256k1Wallet;

  private constructor(wallet: DirectSecp256k1Wallet, address: string, publicKey: Uint8Array, validatorPrefix: string) {
    const { data } = fromBech32(address, address.length);
    this.#wallet = wallet;
    this.address = address;
    this.validatorAddress = toBech32(validatorPrefix, data);
    this.publicKey = encodePubkey({ type: "tendermint/PubKeySecp256k1", value: toBase64(publicKey) });
  }

  static async fromKey(privateKey: Uint8Array, prefix: string, validatorPrefix = `${prefix}valoper`): Promise<Account> {
    const wallet = await DirectSecp256k1Wallet.fromKey(privateKey, prefix);
    const [account] = await wallet.getAccounts();
    if (account === undefined) throw new Error("the key has no account");
    return new Account(wallet, account.address, account.pubkey, validatorPrefix);
  }

  /** Returns the transaction in Base64, which is how it appears in blocks. */
  async sign({ messages, memo, gas, fee, chainId, accountNumber, sequence }: SignedFields): Promise<string> {
    const bodyBytes = TxBody.encode(TxBody.fromPartial({ messages: [...messages], memo })).finish();
    const authInfoBytes = makeAuthInfoBytes([{ pubkey: this.publicKey, sequence }], fee, gas, undefined, undefined);
    const document = makeSignDoc(bodyBytes, authInfoBytes, chainId, accountNumber);
    const { signature } = await this.#wallet.signDirect(this.address, document);
    const signatures = [Buffer.from(signature.signature, "base64")];
    return toBase64(TxRaw.encode({ bodyBytes, authInfoBytes, signatures }).finish());
  }
}
