import { createRequire } from "node:module";
import { dirname } from "node:path";
import { EnvironmentError } from "../schema/errors.ts";

/**
 * Checks that Orrery and the Kubernetes SDK load the same copy of Pulumi's SDK. In an inline program and in a provider,
 * all copies share one gRPC client, which rejects the messages of another copy. An ordinary program works with several.
 *
 * @param from A module of Orrery
 * @throws EnvironmentError if there are two copies
 */
export function requireOneSdk(from: string = import.meta.filename): void {
  const manifestOf = (name: string, importer: string) => createRequire(importer).resolve(`${name}/package.json`);
  const own = manifestOf("@pulumi/pulumi", from);
  const other = manifestOf("@pulumi/pulumi", manifestOf("@pulumi/kubernetes", from));
  if (own === other) return;
  const describe = (manifest: string) => `${createRequire(from)(manifest).version} in ${dirname(manifest)}`;
  throw new EnvironmentError(
    `The project has two copies of @pulumi/pulumi, which cannot deploy together: Orrery loads ${describe(own)}, ` +
      `and @pulumi/kubernetes loads ${describe(other)}.`,
    "Run `npm install @pulumi/pulumi@latest` and `npm dedupe`, so that both use one copy.",
  );
}
