import type * as pulumi from "@pulumi/pulumi";
import type { Resizable } from "../schema/actions/membership-api.ts";
import type { ExperimentOf } from "../schema/experiment.ts";
import type { Endpoint } from "../schema/run/spec.ts";
import type { SystemName } from "../schema/systems/index.ts";
import type { ClusterTarget } from "./cluster-target.ts";
import type { Deployed } from "./kubernetes/deployed.ts";
import type { NamespaceHandle } from "./kubernetes/namespace.ts";
import type { TelemetryHandle } from "./telemetry.ts";

/** Arguments of the component of a built-in system. */
export interface NetworkArgs<Name extends SystemName = SystemName> extends ComponentArgs<ExperimentOf<Name>> {}

/** Arguments of every network component. */
export interface ComponentArgs<Described> {
  readonly experiment: Described;
  readonly target: ClusterTarget;
  readonly namespace: NamespaceHandle;
  /** The stack's root secret, 32 bytes in hex. */
  readonly rootSecret: pulumi.Output<string>;
  /** Labels of the pods that may send operations: drivers and the conductor. */
  readonly callers: readonly Record<string, string>[];
  /** Receiver of the members' telemetry. @default nothing collects it */
  readonly telemetry?: TelemetryHandle | undefined;
  /** The network as it is deployed already. @default it is new */
  readonly deployed?: Deployed | undefined;
}

/** All that workload, faults and observability need to know of a network. */
export interface NetworkHandle {
  readonly system: string;
  readonly namespace: pulumi.Output<string>;
  /** Members that answer operations, in ordinal order. */
  readonly endpoints: pulumi.Output<readonly Endpoint[]>;
  /** Present where its members can change while it serves: what the conductor has to know for that. */
  readonly resizable?: Resizable;
  /** Labels that select the network's own pods; they are made by `memberPodOf`. */
  readonly podSelector: Readonly<Record<string, string>>;
  /** Secret in the experiment's namespace with what drivers need to be let in or to sign; mounted into them. */
  readonly credentials?: pulumi.Output<string>;
  /** ConfigMap with the connector, where the driver image has none for the system. */
  readonly connector?: pulumi.Output<string>;
  /** Port numbers drivers and the conductor connect to, for NetworkPolicies. */
  readonly servicePorts: readonly number[];
  /** Pod that drivers connect to besides the members, for NetworkPolicies. */
  readonly database?: { readonly selector: Readonly<Record<string, string>>; readonly port: number };
  /** Sources of metrics: label selector, port and path. */
  readonly scrapeTargets: readonly ScrapeTarget[];
  /** Resources to wait for: done means the network serves. */
  readonly ready: readonly pulumi.Resource[];
}

/**
 * Pods whose metrics are read. They are found by name: the Service answers with the address of each pod if it is
 * headless, and with its own if it is not, which then has to stand for one pod.
 */
export interface ScrapeTarget {
  /** Labels of the pods, for NetworkPolicies. */
  readonly selector: Readonly<Record<string, string>>;
  /** Service in the experiment's namespace, and the name of its port. */
  readonly service: string;
  readonly portName: string;
  readonly port: number;
  readonly path: string;
}
