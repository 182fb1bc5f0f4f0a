/** The target `local` on the simulated cluster. An image that is built here consists of its file /app/build. */

import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { z } from "zod";
import { describeImage } from "../../../images/archives.ts";
import { isImageName } from "../../../images/table.ts";
import { assemblyOf } from "../../../schema/images/assembled-image.ts";
import type { TargetModule } from "../../../targets/module.ts";
import { OrreryHome } from "../../../toolchain/home.ts";
import { digestOf } from "./registry.ts";
import { cluster, connection } from "./world.ts";

export const awaitClusterStatus = async () => ({
  state: "running",
  context: connection.context,
  kubeconfigPath: connection.kubeconfig,
});

export const localModule: TargetModule = {
  takesImages: true,
  options: z.strictObject({}),
  managesContext: true,
  complete: (settings) => settings,
  find: async () => connection,
  async prepare(_settings, { images }) {
    const home = OrreryHome.fromEnvironment();
    mkdirSync(home.images, { recursive: true });
    for (const name of images.filter(isImageName)) {
      const { reference, archive } = await describeImage(home, name);
      const file = assemblyOf(name)?.files?.["/app/build"];
      const build = file === undefined ? name : readFileSync(file, "utf8");
      writeFileSync(archive, "");
      cluster.images.set(reference, { build, digest: digestOf(build) });
    }
    return { connection, networkPolicyEnforced: true, versions: {} };
  },
  load: () => Promise.reject(new Error("the components never load single images")),
  preflight: async () => [],
};
