import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { clusterReset } from "../../../local/cluster/index.ts";
import { OrreryHome } from "../../../toolchain/home.ts";

/** Names the home that runs of vitest share, with its cluster and images. */
const variable = "ORRERY_TEST_HOME";

export interface TestHome {
  readonly home: OrreryHome;
  /** Ends its cluster and deletes it; one that is shared stays for the next. */
  end(): Promise<void>;
}

/** A home for tests, whose tool cache is the user's, so that nothing is built twice. */
export async function testHome(): Promise<TestHome> {
  const { cache } = OrreryHome.fromEnvironment();
  const shared = process.env[variable];
  const root = shared ?? (await mkdtemp(join(tmpdir(), "orrery-test-")));
  const home = new OrreryHome({ root, cache });
  const end = async (): Promise<void> => {
    if (process.getuid?.() === 0) await clusterReset(home); // nobody else can have started one
    await rm(root, { recursive: true, force: true });
  };
  return { home, end: shared === undefined ? end : async () => undefined };
}

/** Makes the home that all processes started from here on share. */
export async function shareTestHome(): Promise<TestHome> {
  const made = await testHome();
  process.env[variable] ??= made.home.root;
  return made;
}
