import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { imagesOf } from "../../components/images.ts";
import type { ImageName } from "../../images/table.ts";
import { loadExperiment } from "../../schema/load.ts";

/** Loads an experiment from a folder, and returns the name of its members' image. */
export async function imageOf(folder: string, image: object): Promise<ImageName> {
  const network = { system: "custom", image, ports: { http: 8080 }, operations: { get: { get: "/" } } };
  const workload = { operations: { get: 1 }, arrival: { rate: "1/s" }, phases: { measure: "5s" } };
  const file = join(folder, "mine.yaml");
  await writeFile(file, JSON.stringify({ schema: "orrery/v1", name: "mine", network, workload }));
  return imagesOf((await loadExperiment(file)).experiment, false)[0] as ImageName;
}
