import { join } from "node:path";
import { OrreryHome } from "../../toolchain/home.ts";
import { goEnvironment as environmentOf } from "../../toolchain/install/go-build.ts";

const home = OrreryHome.fromEnvironment();
const caches = join(home.cache, "go-tests");

/** The environment for Go in tests. It has separate caches, because every deployment deletes the toolchain's caches. */
export const goEnvironment = {
  ...environmentOf(home, {
    ...process.env,
    GOCACHE: process.env.GOCACHE || join(caches, "build"),
    GOMODCACHE: process.env.GOMODCACHE || join(caches, "mod"),
  }),
  GOTMPDIR: undefined, // This folder exists only while the toolchain builds tools.
};
