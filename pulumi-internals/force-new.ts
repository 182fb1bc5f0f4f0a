import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { credentials, makeGenericClientConstructor, type ServiceError } from "@grpc/grpc-js";
import services from "@pulumi/pulumi/proto/provider_grpc_pb.js";
import messages, { type DiffResponse } from "@pulumi/pulumi/proto/provider_pb.js";
import structs from "google-protobuf/google/protobuf/struct_pb.js";
import { EnvironmentError } from "../schema/errors.ts";
import { inputsField } from "./state-fields.ts";

type Fields = Readonly<Record<string, unknown>>;

interface DeclaredResource {
  readonly urn: string;
  readonly type: string;
  readonly name: string;
  readonly inputs: Fields;
}

/** Returns the changed fields that force the replacement of a resource. The list is empty for an in-place update. */
export type ReplacingFields = (before: DeclaredResource, after: DeclaredResource) => Promise<readonly string[]>;

/**
 * The provider settings that all cluster targets share. Without a cluster, the plugin computes the diff from the inputs
 * alone.
 */
const providerSettings = { "kubernetes:config:kubeconfig": "{}", "kubernetes:config:enableConfigMapMutable": "true" };

/** The SDK's own client may come from another copy of grpc-js, which would reject the credentials of this one. */
const ProviderClient = makeGenericClientConstructor(
  services.ResourceProviderService as never,
  "ResourceProvider",
) as unknown as typeof services.ResourceProviderClient;

/**
 * Starts Pulumi's Kubernetes plugin and passes `use` a function that queries it for fields that force a replacement.
 * Resources of other providers are assumed to update in place, because only their own plugins could decide that.
 *
 * @param program The path of the plugin executable
 */
export async function withKubernetesPlugin<Result>(
  program: string,
  use: (replacingFields: ReplacingFields) => Promise<Result>,
): Promise<Result> {
  const child = spawn(program, { stdio: ["ignore", "pipe", "inherit"] });
  try {
    const ended = once(child, "exit").then(([code]) => {
      throw new EnvironmentError(`${program} exited with ${code}.`, "Its own message is above.");
    });
    const [port] = await Promise.race([once(createInterface(child.stdout), "line"), ended]);
    ended.catch(() => undefined); // From here on, a plugin exit surfaces as a failed gRPC call.
    const direct = { "grpc.enable_http_proxy": 0 };
    const client = new ProviderClient(`127.0.0.1:${port}`, credentials.createInsecure(), direct);
    const configure = new messages.ConfigureRequest();
    for (const [key, value] of Object.entries(providerSettings)) configure.getVariablesMap().set(key, value);
    await callPlugin((done) => client.configure(configure, done));
    return await use(async (before, after) => {
      if (!after.type.startsWith("kubernetes:")) return [];
      const request = new messages.DiffRequest();
      request.setUrn(after.urn);
      request.setOlds(structs.Struct.fromJavaScript(stateOf(before)));
      request.setNews(structs.Struct.fromJavaScript(toPluginJson(after.inputs)));
      return (await callPlugin<DiffResponse>((done) => client.diff(request, done))).getReplacesList();
    });
  } finally {
    child.kill();
  }
}

type Json = Parameters<typeof structs.Struct.fromJavaScript>[0];

/**
 * Prepares fields for the plugin: removes undefined values, and the annotation that would make the plugin query a
 * cluster.
 */
const toPluginJson = (fields: Fields): Json =>
  JSON.parse(JSON.stringify(fields, (key, value) => (key === "pulumi.com/replaceUnready" ? undefined : value)));

/** Wraps a callback-style gRPC call in a promise. */
async function callPlugin<Response>(
  call: (done: (error: ServiceError | null, response: Response) => void) => void,
): Promise<Response> {
  return await new Promise((resolve, reject) => {
    call((error, response) => (error === null ? resolve(response) : reject(error)));
  });
}

/** Returns the Pulumi state of an object that matches its inputs exactly. */
function stateOf({ name, inputs }: DeclaredResource) {
  const metadata = { name, ...(inputs.metadata as Fields | undefined) };
  return toPluginJson({ ...inputs, metadata, [inputsField]: inputs });
}
