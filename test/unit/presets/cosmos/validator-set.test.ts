import { hash } from "node:crypto";
import { BinaryWriter } from "cosmjs-types/binary";
import { PubKey } from "cosmjs-types/cosmos/crypto/ed25519/keys";
import { BondStatus, Validator } from "cosmjs-types/cosmos/staking/v1beta1/staking";
import { expect, test } from "vitest";
import { readValidatorSet } from "../../../../presets/cosmos/validator-set.ts";
import type { Endpoint } from "../../../../schema/run/spec.ts";
import { CosmosApplication } from "../../../support/chains/cosmos-application.ts";

const bonded = (key: Uint8Array, power: number, typeUrl: string = PubKey.typeUrl): Validator =>
  Validator.fromPartial({
    consensusPubkey: { typeUrl, value: PubKey.encode({ key }).finish() },
    tokens: String(power * 1e6),
    status: BondStatus.BOND_STATUS_BONDED,
  });

const unseatedOf = async ({ call, endpoints }: CosmosApplication) =>
  Object.fromEntries((await readValidatorSet(call, endpoints[0] as Endpoint, 1)).unseated);

test.each([
  { power: 1, providerSeats: 2, reason: "outranked" },
  { power: 2, providerSeats: 2, reason: "outranked" },
  { power: 3, providerSeats: 2, reason: "pending" },
  { power: 1, providerSeats: 3, reason: "pending" },
  { power: 1, providerSeats: undefined, reason: "pending" },
])(
  "beside two seats of power 2, a bonded validator of power $power is $reason if a provider allows $providerSeats",
  async ({ power, providerSeats, reason }) => {
    const keyOf = (seed: number) => new Uint8Array(32).fill(seed);
    const addressOf = (seed: number) => hash("sha256", keyOf(seed)).slice(0, 40).toUpperCase();
    const chain = new CosmosApplication();
    chain.validators = [power, 2, 2].map((one, seed) => bonded(keyOf(seed), one));
    chain.seats = { [addressOf(1)]: 2, [addressOf(2)]: 2 };
    if (providerSeats !== undefined)
      chain.queries.QueryParams = () =>
        BinaryWriter.create().tag(1, 2).fork().tag(2, 2).string("0.66").tag(12, 0).int64(providerSeats).ldelim();
    expect(await unseatedOf(chain)).toEqual({ [addressOf(0)]: reason });
  },
);

// These are the public keys and the addresses of the private keys 1 and 2.
const publicKeys = [
  "0279be667ef9dcbbac55a06295ce870b07029bfcdb2dce28d959f2815b16f81798",
  "02c6047f9441ed7d6d3045406e95c07cd85c778e4b8cef3ca7abac09b95c709ee5",
];
test.each([
  ["secp256k1", "751E76E8199196D454941C45D1B3A323F1433BD6", "06AFD46BCDFD22EF94AC122AA11F241244A37ECC"],
  ["secp256k1eth", "7E5F4552091A69125D5DFCB7B8C2659029395BDF", "2B5AD5C4795C026514F8317C7A215E218DCCD6CF"],
])("validators with %s keys have the addresses that CometBFT gives them", async (type, seated, other) => {
  const chain = new CosmosApplication();
  chain.validators = publicKeys.map((key) => bonded(Buffer.from(key, "hex"), 1, `/cosmos.crypto.${type}.PubKey`));
  chain.seats = { [seated]: 1 };
  expect(await unseatedOf(chain)).toEqual({ [other]: "pending" });
});
