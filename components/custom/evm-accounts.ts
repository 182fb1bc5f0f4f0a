import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { accountKey } from "../../schema/derived-keys.ts";
import type { EvmSettings } from "../../schema/systems/custom-evm.ts";
import { groupKey } from "../kubernetes/identity.ts";
import type { Program } from "../kubernetes/program.ts";

const variablesName = "evm-accounts";

/** The source of the variable ORRERY_ACCOUNTS. */
export const accountsSource = { configMapRef: { name: variablesName } };

interface AccountsScope {
  readonly program: Program;
  readonly rootSecret: pulumi.Output<string>;
  readonly parent: pulumi.Resource;
}

/** Creates the Secret with the drivers' keys, and the ConfigMap that gives the network's pods the addresses to fund. */
export function createEvmAccounts(name: string, { accounts, fundFrom }: EvmSettings, scope: AccountsScope) {
  const { program, rootSecret, parent } = scope;
  const accountsKey = rootSecret.apply((secret) => groupKey(secret, "custom", "account"));
  const addresses = pulumi.unsecret(accountsKey.apply((key) => addressesOf(key, accounts)));
  const funderKey =
    typeof fundFrom === "object"
      ? k8s.core.v1.Secret.get(`${name}-funder`, fundFrom.secret, { parent }).data.apply((data) =>
          atob(data?.[fundFrom.key] ?? ""),
        )
      : fundFrom;
  const keys = {
    "accounts-key": accountsKey,
    accounts: String(accounts),
    ...(funderKey && { "funder-key": funderKey }),
  };
  return {
    credentials: program.secret("credentials", "evm-credentials", pulumi.secret(keys)),
    variables: program.configMap("accounts", variablesName, { ORRERY_ACCOUNTS: addresses }),
  };
}

/** Returns the addresses of the load's accounts and of the account that deploys contracts, separated by spaces. */
async function addressesOf(accountsKey: string, count: number): Promise<string> {
  const { computeAddress } = await import("ethers/transaction"); // Other custom networks start faster without it.
  return [...Array(count).keys(), "deployer" as const]
    .map((account) => computeAddress(`0x${Buffer.from(accountKey(accountsKey, account)).toString("hex")}`))
    .join(" ");
}
