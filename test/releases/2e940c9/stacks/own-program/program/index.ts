import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { defineExperiment } from "orrery";
import { clusterTarget, Simulation } from "orrery/components";

const config = new pulumi.Config();
// The cluster of the kubeconfig in use. Orrery's components are tested with server-side apply, also for new objects.
const provider = new k8s.Provider("cluster", { upsertExistingObjects: true });

const experiment = defineExperiment({
  schema: "orrery/v1",
  name: "own-program",
  network: { system: "kv", replicas: 3, storage: "64Mi", cpu: "100m" },
  workload: { operations: { put: 1, get: 9 }, arrival: { rate: "50/s" }, phases: { measure: "30s" } },
});

const simulation = new Simulation("simulation", {
  experiment,
  target: clusterTarget({ provider, images: config.requireObject("images") }),
  rootSecret: config.requireSecret("rootSecret"),
});

/** A resource of one's own that knows the members of the network. */
const settings = new k8s.core.v1.ConfigMap(
  "settings",
  { data: { members: simulation.endpoints.apply((urls) => urls.join("\n")) } },
  { provider },
);

export const namespace = simulation.namespace;
export const members = settings.data.apply((data) => data?.members?.split("\n"));
