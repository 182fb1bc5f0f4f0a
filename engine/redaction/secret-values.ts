/** Finds the secret values that Orrery has handed to the members of a network. */

import type { CoreV1Api, V1Secret } from "@kubernetes/client-node";
import { hasOrreryLabels } from "../../components/kubernetes/labels.ts";
import { secretCopyPrefix, storedReleasePrefix } from "../../components/names.ts";
import { setupSecrets } from "../../schema/network/setup.ts";
import { unpackArchive } from "../../workloads/setup/archive.ts";
import { hexPattern, keysIn, markedSecretsIn, singleLineOf } from "./key-patterns.ts";
import { minSecretLength } from "./secret-finder.ts";
import { secretsOfSetup } from "./setup-keys.ts";

type SecretsApi = Pick<CoreV1Api, "listNamespacedSecret">;

/** Matches a part of a URL that is probably a token: it is long, and has letters and digits. */
const tokenPattern = /^(?=.*\d)(?=.*[a-z]).{12,}$/i;

/** Returns a function that reads the values in the Secrets of a namespace that must be neither printed nor stored. */
export function createSecretReader(api: SecretsApi, namespace: string): () => Promise<string[]> {
  let setup = { archive: Buffer.alloc(0), values: [] as string[] };
  return async () => {
    const { items } = await api.listNamespacedSecret({ namespace });
    const decoded = ({ data = {} }: V1Secret) => Object.values(data).map((value) => Buffer.from(value, "base64"));
    const named = (test: (name: string) => boolean) =>
      items.filter(({ metadata }) => test(metadata?.name ?? "")).flatMap(decoded);
    const parts = setupSecrets.flatMap((part) => named((name) => name === part));
    const archive = Buffer.concat(parts);
    // The files of `setup` can be large, so they are searched only once.
    if (parts.length >= setupSecrets.length && !archive.equals(setup.archive))
      setup = { archive, values: secretsOfSetup(unpackArchive(parts)) };
    // The hooks of a release can create Secrets too, and those have no label that identifies them.
    const hasReleases = named((name) => name.startsWith(storedReleasePrefix)).length > 0;
    const ofReleases = hasReleases ? items.filter(({ metadata }) => !hasOrreryLabels(metadata?.labels)) : [];
    const values = [
      ...items.flatMap(decoded).flatMap((value) => value.toString("latin1").match(hexPattern) ?? []),
      ...named((name) => name.startsWith(secretCopyPrefix)).flatMap(valuesOfUserSecret),
      ...ofReleases.flatMap(decoded).flatMap(valuesOfUserSecret),
      ...setup.values,
    ];
    return [...new Set(values)].filter(({ length }) => length >= minSecretLength);
  };
}

/** Returns a value of a user's Secret, and the parts of it that a program may print by themselves. */
function valuesOfUserSecret(content: Buffer): string[] {
  const [line] = singleLineOf(content);
  const whole = line === undefined ? [content.toString("base64")] : [line, ...credentialsInUrl(line)];
  return [...whole, ...keysIn(content), ...markedSecretsIn(content.toString())];
}

/** Returns the password of a URL, and the tokens in its path and its query. */
function credentialsInUrl(text: string): string[] {
  const [, password = "", rest = ""] = /^[\w+:]+:\/\/(?:[^:/@]*:(.*)@)?[^/?]*(.*)$/.exec(text) ?? [];
  return [password, ...rest.split(/[/?&=;#]/).filter((part) => tokenPattern.test(part))];
}
