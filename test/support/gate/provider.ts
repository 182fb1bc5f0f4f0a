/** Takes the place of Pulumi's Kubernetes plugin. The engine attaches to it with PULUMI_DEBUG_PROVIDERS. */

import { randomBytes } from "node:crypto";
import { promisify } from "node:util";
import { Metadata, Server, ServerCredentials, status } from "@grpc/grpc-js";
import plugins from "@pulumi/pulumi/proto/plugin_pb.js";
import services from "@pulumi/pulumi/proto/provider_grpc_pb.js";
import messages from "@pulumi/pulumi/proto/provider_pb.js";
import statuses from "@pulumi/pulumi/proto/status_pb.js";
import anys from "google-protobuf/google/protobuf/any_pb.js";
import empties from "google-protobuf/google/protobuf/empty_pb.js";
import structs from "google-protobuf/google/protobuf/struct_pb.js";
import { isSecret } from "../../../pulumi-internals/state-fields.ts";
import { ApiError, encoded, isWorkload, type SimulatedCluster, sorted } from "./cluster.ts";
import { isRecord, type Json } from "./managed-object.ts";

/** The fields whose change replaces an object, with the settings that Orrery gives its providers. */
const immutableFields: Readonly<Record<string, readonly string[]>> = {
  Secret: ["type", "data"],
  Service: ["spec.clusterIP"],
  Deployment: ["spec.selector"],
  StatefulSet: ["spec.podManagementPolicy", "spec.selector", "spec.serviceName", "spec.volumeClaimTemplates"],
  Job: ["spec.selector", "spec.template"],
  RoleBinding: ["roleRef"],
};

const autonamed = "pulumi.com/autonamed";
/** An update takes over the fields of these managers. */
const adoptedManagers = /^(kubectl|pulumi-kubernetes.* Update$)/;

const mapValues = (value: Json, map: (child: Json, key: string) => Json): Json =>
  Array.isArray(value)
    ? value.map((child, index) => map(child, String(index)))
    : isRecord(value)
      ? Object.fromEntries(Object.entries(value).map(([key, child]) => [key, map(child, key)]))
      : value;
const plain = (value: Json): Json => (isSecret(value) ? plain(value.value) : mapValues(value, plain));
const read = (struct: Json): Json => struct?.toJavaScript() ?? {};
const write = (value: Json): Json => structs.Struct.fromJavaScript(JSON.parse(JSON.stringify(value)));
const idOf = ({ metadata }: Json) => [metadata.namespace, metadata.name].filter(Boolean).join("/");

/** Marks the values as secret that are secret in the inputs. */
const withSecrets = (value: Json, inputs: Json): Json =>
  isSecret(inputs) ? { ...inputs, value } : mapValues(value, (child, key) => withSecrets(child, inputs?.[key]));

/** Returns the parts of a live object that the inputs have too. The plugin compares these with the new inputs. */
function pruned(live: Json, inputs: Json): Json {
  if (Array.isArray(live) && Array.isArray(inputs))
    return live.slice(0, inputs.length).map((item, index) => pruned(item, inputs[index]));
  if (!isRecord(live) || !isRecord(inputs)) return live;
  return mapValues(inputs, (child, key) => pruned(live[key], child));
}

/** An object without a name keeps the one that it was given, or gets a new one. */
function withName(request: Json): Json {
  const inputs = read(request.getNews());
  const { metadata = {} } = inputs;
  if (metadata.name !== undefined) return inputs;
  const name = read(request.getOlds()).metadata?.name ?? `${request.getName()}-${randomBytes(4).toString("hex")}`;
  return { ...inputs, metadata: { ...metadata, name, annotations: { ...metadata.annotations, [autonamed]: "true" } } };
}

/** The plugin stores a Secret as the API server would return it. */
const normalized = (inputs: Json): Json => withSecrets(encoded(plain(inputs)), { data: inputs.stringData, ...inputs });

const checkpoint = (live: Json, inputs: Json, manager: string) =>
  write({
    ...withSecrets(live, inputs),
    __inputs: inputs,
    __initialApiVersion: live.apiVersion,
    __fieldManager: manager,
  });

export class StubProvider {
  /** Called before each write. It throws to refuse the object, as an admission policy would. */
  admit: (object: Json) => Promise<void> = async () => undefined;
  /** The errors that it has returned. */
  readonly errors: string[] = [];
  readonly #cluster: SimulatedCluster;

  constructor(cluster: SimulatedCluster) {
    this.#cluster = cluster;
  }

  async listen(): Promise<number> {
    const empty = () => new empties.Empty();
    const methods: Record<string, (request: Json) => unknown> = {
      attach: empty,
      cancel: empty,
      getPluginInfo: () => new plugins.PluginInfo().setVersion("4.34.2"),
      checkConfig: (request) => new messages.CheckResponse().setInputs(request.getNews()),
      diffConfig: () => new messages.DiffResponse(),
      configure: () => new messages.ConfigureResponse().setAcceptsecrets(true).setSupportspreview(true),
      check: (request) => new messages.CheckResponse().setInputs(write(normalized(withName(request)))),
      diff: (request) => this.#diff(plain(read(request.getOlds())), plain(read(request.getNews()))),
      create: async (request) => {
        const inputs = read(request.getProperties());
        const manager = `pulumi-kubernetes-${randomBytes(4).toString("hex")}`;
        const outputs = await this.#apply(inputs, manager, request.getPreview());
        return new messages.CreateResponse()
          .setId(request.getPreview() ? "" : idOf(plain(inputs)))
          .setProperties(outputs);
      },
      update: async (request) => {
        const manager = read(request.getOlds()).__fieldManager;
        const outputs = await this.#apply(read(request.getNews()), manager, request.getPreview(), adoptedManagers);
        return new messages.UpdateResponse().setProperties(outputs);
      },
      read: (request) => this.#read(read(request.getProperties())),
      delete: async (request) => {
        const object = plain(read(request.getProperties()));
        await this.admit({ kind: "Deletion" });
        this.#cluster.delete(object);
        return empty();
      },
    };
    const handlerOf = (method: (request: Json) => unknown) => async (call: Json, respond: Json) => {
      try {
        respond(null, await method(call.request));
      } catch (error) {
        const { message, metadata } = Object(error);
        this.errors.push(message);
        respond({ code: status.UNKNOWN, message, metadata });
      }
    };
    const server = new Server();
    server.addService(services.ResourceProviderService as never, mapValues(methods, handlerOf));
    return await promisify(server.bindAsync.bind(server))("127.0.0.1:0", ServerCredentials.createInsecure());
  }

  #diff({ __inputs: inputs, ...live }: Json, wanted: Json) {
    const before = pruned(live, inputs);
    const textAt = (object: Json, path: string) =>
      JSON.stringify(path.split(".").reduce((node, step) => node?.[step], object) ?? null, sorted);
    const differs = (path: string) => textAt(before, path) !== textAt(wanted, path);
    const changed = Object.keys({ ...before, ...wanted }).filter(differs);
    const moved = ["metadata.name", "metadata.namespace"].filter(differs);
    const replaces = [...moved, ...(immutableFields[wanted.kind] ?? []).filter(differs)];
    const { DIFF_SOME, DIFF_NONE } = messages.DiffResponse.DiffChanges;
    return new messages.DiffResponse()
      .setChanges(changed.length > 0 ? DIFF_SOME : DIFF_NONE)
      .setDiffsList(changed)
      .setReplacesList(replaces)
      .setDeletebeforereplace(replaces.length > 0 && moved.length === 0 && !wanted.metadata.annotations?.[autonamed]);
  }

  /** A creation adopts an existing object, as with `upsertExistingObjects`. */
  async #apply(inputs: Json, manager: string, isPreview: boolean, adopts?: RegExp) {
    const object = plain(inputs);
    if (isPreview) return checkpoint(object, inputs, manager);
    await this.admit(object);
    if (adopts !== undefined) this.#cluster.adopt(manager, object, adopts);
    const isForced = object.metadata.annotations?.["pulumi.com/patchForce"] === "true";
    const live = this.#cluster.apply(manager, object, isForced);
    const outputs = checkpoint(live, inputs, manager);
    const isAwaited = isWorkload(live) && live.metadata.annotations?.["pulumi.com/skipAwait"] !== "true";
    if (isAwaited && live.status.updatedReplicas !== (live.spec.replicas ?? 1)) throw notReady(live, inputs, outputs);
    return outputs;
  }

  /** A refresh also replaces the inputs with what it finds. */
  #read(state: Json) {
    const live = this.#cluster.get(plain(state));
    if (live === undefined) return new messages.ReadResponse();
    const inputs = withSecrets(pruned(live, plain(state.__inputs)), state.__inputs);
    return new messages.ReadResponse()
      .setId(idOf(live))
      .setProperties(checkpoint(live, inputs, state.__fieldManager))
      .setInputs(write(inputs));
  }
}

/** With this error, the engine stores an object although its step has failed. */
function notReady(live: Json, inputs: Json, outputs: Json): Error {
  const message = `${live.kind} ${live.metadata.name} timed out waiting to be ready`;
  const failure = new messages.ErrorResourceInitFailed().setId(idOf(live)).setReasonsList([message]);
  const detail = new anys.Any();
  detail.pack(
    failure.setProperties(outputs).setInputs(write(inputs)).serializeBinary(),
    "pulumirpc.ErrorResourceInitFailed",
  );
  const details = new statuses.Status().setCode(status.UNKNOWN).setMessage(message).setDetailsList([detail]);
  const metadata = new Metadata();
  metadata.add("grpc-status-details-bin", Buffer.from(details.serializeBinary()));
  return Object.assign(new ApiError(504, message), { metadata });
}
