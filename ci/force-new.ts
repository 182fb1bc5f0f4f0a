import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { credentials, type ServiceError } from "@grpc/grpc-js";
import services from "@pulumi/pulumi/proto/provider_grpc_pb.js";
import messages, { type DiffResponse } from "@pulumi/pulumi/proto/provider_pb.js";
import structs from "google-protobuf/google/protobuf/struct_pb.js";
import { EnvironmentError } from "../schema/errors.ts";
import type { RenderedResource } from "../stacks/render.ts";

/** The changed fields of a resource that make a new object; none where it changes in place. */
export type ReplacingFields = (before: RenderedResource, after: RenderedResource) => Promise<readonly string[]>;

/** Settings of every cluster target; without a cluster the plugin judges by the inputs alone. */
const settings = { "kubernetes:config:kubeconfig": "{}", "kubernetes:config:enableConfigMapMutable": "true" };

/**
 * Asks Pulumi's Kubernetes plugin. Resources of other providers are taken to change in place: only their own plugins know.
 *
 * @param program Path of the plugin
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
    ended.catch(() => undefined); // from here on its answers tell
    const direct = { "grpc.enable_http_proxy": 0 };
    const client = new services.ResourceProviderClient(`127.0.0.1:${port}`, credentials.createInsecure(), direct);
    const configure = new messages.ConfigureRequest();
    for (const [key, value] of Object.entries(settings)) configure.getVariablesMap().set(key, value);
    await answer((done) => client.configure(configure, done));
    return await use(async (before, after) => {
      if (!after.type.startsWith("kubernetes:")) return [];
      const request = new messages.DiffRequest();
      request.setUrn(after.urn);
      request.setOlds(structs.Struct.fromJavaScript(stateOf(before)));
      request.setNews(structs.Struct.fromJavaScript(plain(after.inputs)));
      return (await answer<DiffResponse>((done) => client.diff(request, done))).getReplacesList();
    });
  } finally {
    child.kill();
  }
}

type Fields = Readonly<Record<string, unknown>>;
type Json = Parameters<typeof structs.Struct.fromJavaScript>[0];

/** As it is sent: without undefined fields, and without the annotation that has the plugin look at a cluster. */
const plain = (fields: Fields): Json =>
  JSON.parse(JSON.stringify(fields, (key, value) => (key === "pulumi.com/replaceUnready" ? undefined : value)));

/** A call of the client as a promise. */
async function answer<Response>(
  call: (done: (error: ServiceError | null, response: Response) => void) => void,
): Promise<Response> {
  return await new Promise((resolve, reject) => {
    call((error, response) => (error === null ? resolve(response) : reject(error)));
  });
}

/** The state of an object that is as its inputs say. */
function stateOf({ name, inputs }: RenderedResource) {
  const metadata = { name, ...(inputs.metadata as Fields | undefined) };
  return plain({ ...inputs, metadata, __inputs: inputs });
}
