import type * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import type { Resizable } from "../schema/actions/membership-api.ts";
import type { Experiment, ExperimentOf } from "../schema/experiment.ts";
import type { PlannedExposedPort } from "../schema/run/exposed-port.ts";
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
  /** The labels of the pods that may send requests to the members: the drivers and the conductor. */
  readonly callers: readonly Record<string, string>[];
  /** The collector that receives the members' telemetry. @default no telemetry is collected */
  readonly telemetry?: TelemetryHandle | undefined;
  /** The objects of the existing deployment. @default the network is new */
  readonly deployed?: Deployed | undefined;
  /** Returns the data of a user's Secret, by `<namespace>/<name>`. @default it is read from the cluster */
  readonly secretData?: ((path: string) => pulumi.Output<Record<string, string>> | undefined) | undefined;
  /** The secret values of charts, by the keys that stand for them in the experiment. */
  readonly secretInputs?: Readonly<Record<string, string>> | undefined;
}

/** The outputs of a network component that the workload, the faults and observability depend on. */
export interface NetworkHandle {
  readonly system: string;
  readonly namespace: pulumi.Output<string>;
  /** The members that serve operations and the pods of the groups that the experiment uses, in ordinal order. */
  readonly endpoints: pulumi.Output<readonly Endpoint[]>;
  /**
   * The information that the conductor needs to scale the network. Present only if the membership can change at run
   * time.
   */
  readonly resizable?: Resizable;
  /** The labels that select the network's pods, which must be built with `memberPodOf`. */
  readonly podSelector: Readonly<Record<string, string>>;
  /**
   * The name of the Secret with the drivers' credentials or signing keys. It is in the experiment's namespace and is
   * mounted into the drivers.
   */
  readonly credentials?: pulumi.Output<string>;
  /** The name of the ConfigMap with the connector, if the driver image does not include one for the system. */
  readonly connector?: pulumi.Output<string>;
  /** What a user's connector adds to the pods of the drivers and the conductor. It needs the resources in `ready`. */
  readonly connectorPod?: ConnectorPod;
  /** The ports that the drivers and the conductor connect to, for NetworkPolicies. */
  readonly servicePorts: readonly number[];
  /** The UDP ports that they may send to. */
  readonly udpServicePorts?: readonly number[];
  /** A database pod that the drivers connect to in addition to the members, for NetworkPolicies. */
  readonly database?: { readonly selector: Readonly<Record<string, string>>; readonly port: number };
  /** The ports that Ingresses serve. They must answer at the end of a run as at its start, and must admit the drivers. */
  readonly exposed?: readonly ExposedPortHandle[];
  /** Returns the chart upgrades of a run for the conductor, if it has any. The text is secret. */
  readonly planChartUpgrades?: (ofRun: Experiment) => string | undefined;
  /** The pods that Prometheus scrapes. */
  readonly scrapeTargets: readonly ScrapeTarget[];
  /** The resources to wait for. When they are ready, the network can serve requests. */
  readonly ready: readonly pulumi.Resource[];
}

/** A port that an Ingress serves. */
export interface ExposedPortHandle extends PlannedExposedPort {
  /** The labels and the port of the pods, for NetworkPolicies. */
  readonly selector: Readonly<Record<string, string>>;
  readonly port: number;
}

/** Additions to a pod that runs the driver image. The mounts and variables are for its main container. */
export interface ConnectorPod {
  readonly initContainers: readonly k8s.types.input.core.v1.Container[];
  /** Returns the connector's own container. It requests the given cores unless the experiment sets a request. */
  readonly sidecar?: (cpu: number) => k8s.types.input.core.v1.Container;
  readonly volumes: readonly k8s.types.input.core.v1.Volume[];
  readonly imagePullSecrets: readonly k8s.types.input.core.v1.LocalObjectReference[];
  readonly volumeMounts: readonly k8s.types.input.core.v1.VolumeMount[];
  readonly env: readonly k8s.types.input.core.v1.EnvVar[];
}

/**
 * A set of pods for Prometheus to scrape, discovered through the DNS name of a Service. A headless Service resolves to
 * every pod. Any other Service resolves to its cluster IP, so it must select exactly one pod.
 */
export interface ScrapeTarget {
  /** Labels of the pods, for NetworkPolicies. */
  readonly selector: Readonly<Record<string, string>>;
  /** The name of a Service in the experiment's namespace. `portName` is the name of its metrics port. */
  readonly service: string;
  readonly portName: string;
  readonly port: number;
  readonly path: string;
  /** The value of the label `container` on all scraped series, for pods with several programs. */
  readonly container?: string;
}
