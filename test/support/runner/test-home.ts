import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { clusterReset } from "../../../local/cluster/index.ts";
import { OrreryHome } from "../../../toolchain/home.ts";

/** The variable that names the home, and thereby the cluster, that consecutive runs of vitest share. */
const variable = "ORRERY_TEST_HOME";

export interface TestHome {
  readonly home: OrreryHome;
  /** Stops the cluster and deletes the home, unless the home is shared with later runs. */
  end(): Promise<void>;
}

/** Returns a home for tests. It uses the user's tool cache, so that nothing is built twice. */
export async function testHome(): Promise<TestHome> {
  const { cache } = OrreryHome.fromEnvironment();
  const shared = process.env[variable];
  const root = shared ?? (await mkdtemp(join(tmpdir(), "orrery-test-")));
  const home = new OrreryHome({ root, cache });
  const end = async (): Promise<void> => {
    if (process.getuid?.() === 0) await clusterReset(home); // Only root can have started a cluster.
    await rm(root, { recursive: true, force: true });
  };
  return { home, end: shared === undefined ? end : async () => undefined };
}

/** Creates a home that all child processes of this process share. */
export async function shareTestHome(): Promise<TestHome> {
  const shared = await testHome();
  process.env[variable] ??= shared.home.root;
  return shared;
}
