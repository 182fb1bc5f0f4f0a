import { expect, onTestFinished, test, vi } from "vitest";
import { buildFileOf } from "../../../images/build-file.ts";
import { writeContext } from "../../../images/contexts.ts";
import { OrreryHome } from "../../../toolchain/home.ts";
import { imageOf } from "../../support/member-image.ts";
import { temporaryFolder } from "../../support/toolchain.ts";

test("conda packages need a pinned version and micromamba, add libc to the image, and give each version its own image name", async () => {
  const folder = await temporaryFolder();
  await expect(imageOf(folder, { conda: ["etcd"] })).rejects.toThrow("a name and a version");
  const old = await imageOf(folder, { conda: ["etcd=3.4.9"] });
  const fixed = await imageOf(folder, { conda: ["etcd=3.4.16"] });
  expect(old).not.toBe(fixed);
  expect(await buildFileOf(old)).toMatch(/install libc6 .*\nCOPY conda \/usr\/local\n/s);
  vi.stubEnv("PATH", folder);
  onTestFinished(() => void vi.unstubAllEnvs());
  const work = { home: new OrreryHome({ root: folder }), signal: undefined };
  await expect(writeContext(old, folder, work)).rejects.toThrow("micromamba is not on the PATH");
});
