/**
 * Runs `eks/program.ts` against Pulumi's mocks, and prints its AWS resources as a Terraform configuration. Each output
 * is a Terraform reference, so that the wiring between resources is kept.
 *
 * Usage: node record-program.ts <checkout> <file with the provider's schema> <settings as JSON>
 */
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import type { RegisterResourceRequest } from "@pulumi/pulumi/proto/resource_pb.js";
import { MockMonitor, type MockResourceArgs } from "@pulumi/pulumi/runtime/mocks.js";
import { DataSources } from "./data-sources.ts";
import {
  camelCase,
  type ProviderSchema,
  providerSource,
  snakeCase,
  terraformTypeOf,
  toArguments,
  type Values,
} from "./terraform-json.ts";

const [checkout = "", schemaFile = "", settings = ""] = process.argv.slice(2);
const schema: ProviderSchema = JSON.parse(await readFile(schemaFile, "utf8")).provider_schemas[providerSource];

const base = { terraform: { required_providers: { aws: { source: providerSource } } }, provider: {} as Values };
const resources: Record<string, Values> = {};
const locals: Values = {};
const addresses = new Map<string, string>();
const requests = new Map<string, RegisterResourceRequest>();
const dataSources = new DataSources(schema, base);

const reference = (expression: string): string => `\${${expression}}`;

function newResource({ type: token, name, inputs }: MockResourceArgs) {
  if (token === "pulumi:providers:aws")
    // A connection to the emulator can break on a busy machine. The default of 25 attempts would make real errors slow.
    base.provider.aws = { region: inputs.region, default_tags: JSON.parse(inputs.defaultTags), max_retries: 3 };
  if (!token.startsWith("aws:")) return { id: name, state: inputs };
  const type = terraformTypeOf(token);
  const label = name.replaceAll(/[^\w-]/g, "_");
  const address = `${type}.${label}`;
  const block = schema.resource_schemas[type]?.block;
  const request = requests.get(`${token}::${name}`);
  addresses.set(`${token}::${name}`, address);
  resources[type] = {
    ...resources[type],
    [label]: {
      ...toArguments(inputs, block, address),
      depends_on: request
        ?.getDependenciesList()
        .flatMap((urn) => addresses.get(urn.split(/\$|::(?=aws:)/).at(-1) ?? "") ?? []),
      lifecycle: { ignore_changes: request?.getIgnorechangesList().map(ignoredPath) },
    },
  };
  const outputs = Object.keys(block?.attributes ?? {}).map((key) => [camelCase(key), reference(`${address}.${key}`)]);
  const nested = type === "aws_eks_cluster" ? nestedClusterOutputs(address) : {};
  return { id: reference(`${address}.id`), state: { ...Object.fromEntries(outputs), ...nested } };
}

const ignoredPath = (path: string): string => snakeCase(path).replaceAll(".", "[0].");

/** The program removes the scheme from the issuer, so the reference must not include the scheme. */
function nestedClusterOutputs(address: string): Values {
  locals.issuer = reference(`trimprefix(${address}.identity[0].oidc[0].issuer, "https://")`);
  return {
    identities: [{ oidcs: [{ issuer: `https://${reference("local.issuer")}` }] }],
    certificateAuthority: { data: reference(`${address}.certificate_authority[0].data`) },
  };
}

// The mocks do not pass on the options of a resource, and do not support hooks.
const { registerResource } = MockMonitor.prototype;
Object.assign(MockMonitor.prototype, {
  registerResource(this: MockMonitor, request: RegisterResourceRequest, done: Parameters<typeof registerResource>[1]) {
    requests.set(`${request.getType()}::${request.getName()}`, request);
    return registerResource.call(this, request, done);
  },
  registerResourceHook: (_: unknown, done: (error: null, result: object) => void) => done(null, {}),
});

const mocks = {
  newResource,
  call: ({ token, inputs }: pulumi.runtime.MockCallArgs) => dataSources.call(token, inputs),
};
await pulumi.runtime.setMocks(mocks, "orrery-eks", "rehearsal", false);
pulumi.runtime.setAllConfig({ "orrery-eks:cluster": settings });
await pulumi.runtime.runInPulumiStack(async () => {
  await import(join(checkout, "eks/program.ts"));
  return {};
});
await pulumi.runtime.disconnect();
// The server for the hook would keep the process running.
process.stdout.write(`\n${JSON.stringify({ ...base, resource: resources, locals })}`, () => process.exit(0));
