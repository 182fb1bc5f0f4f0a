import { join } from "node:path";
import { KubeConfig } from "@kubernetes/client-node";
import { inject } from "vitest";

/** The cluster of this test run, or the reason why it is unavailable. cluster-setup.ts starts and stops it. */
const provided = inject("cluster");

export const cluster = {
  reason: provided.reason,
  /** Returns the image and the PATH that the Kubernetes plugin tests need. */
  conformance() {
    if (provided.conformance === undefined) throw new Error(`no cluster: ${provided.reason}`);
    return provided.conformance;
  },
  /** False if no local cluster can run. Tests are then skipped, or fail with ORRERY_REQUIRE_CLUSTER=1. */
  available: provided.home !== undefined,
  /** Returns the Orrery home of the tests, which shares the user's tool cache. */
  home(): string {
    if (provided.home === undefined) {
      throw new Error(`no cluster: ${provided.reason}`);
    }
    return provided.home;
  },
  kubeconfig: (): string => join(cluster.home(), "clusters", "local", "kubeconfig"),
  /** Returns the configuration for Kubernetes API clients. */
  config(): KubeConfig {
    const config = new KubeConfig();
    config.loadFromFile(cluster.kubeconfig());
    return config;
  },
  /** Returns the environment variables that make `orrery` use the test cluster. */
  environment: (): NodeJS.ProcessEnv => ({ ORRERY_HOME: cluster.home(), ORRERY_CACHE: provided.cache }),
};
