import { join } from "node:path";
import { OrreryHome } from "../../toolchain/home.ts";
import { goEnvironment as environmentOf } from "../../toolchain/install/go-build.ts";

const home = OrreryHome.fromEnvironment();
const caches = join(home.cache, "go-tests");

/** Environment for Go in tests. It has separate caches, because every deployment deletes those of the toolchain. */
export const goEnvironment = {
  ...environmentOf(home, {
    ...process.env,
    GOCACHE: process.env.GOCACHE || join(caches, "build"),
    GOMODCACHE: process.env.GOMODCACHE || join(caches, "mod"),
  }),
  GOTMPDIR: undefined, // a folder that only builds of tools make
};
