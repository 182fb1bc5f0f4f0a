import { chmod, chown, mkdir, mkdtemp, readFile, rm, stat, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { cargoBuild } from "../../../images/cargo.ts";
import { doctor } from "../../../toolchain/doctor.ts";
import { OrreryHome } from "../../../toolchain/home.ts";

const userId = 65_534;
const executable = async (path: string, script: string) =>
  await writeFile(path, `#!/bin/sh\n${script}\n`, { mode: 0o755 });

/** Simulates a user who installed cargo with rustup and runs Orrery through sudo, which resets PATH. */
async function sudo(): Promise<{ readonly home: string; readonly folder: string }> {
  const folder = await mkdtemp(join(tmpdir(), "orrery-sudo-"));
  onTestFinished(async () => {
    vi.unstubAllEnvs();
    await rm(folder, { recursive: true });
  });
  await chmod(folder, 0o755);
  const home = join(folder, "home");
  // Root owns this folder, because an earlier release of Orrery could leave it that way.
  await mkdir(join(home, ".cargo/bin"), { recursive: true });
  await chown(home, userId, userId);
  await writeFile(join(folder, "calls"), "");
  await chmod(join(folder, "calls"), 0o666);
  await executable(join(home, ".cargo/bin/cargo"), `echo "cargo 1.100.0"; echo "$(id -u) $*" >> "${folder}/calls"`);
  await executable(join(folder, "getent"), `echo u:x:${userId}:${userId}::${home}:/bin/sh`);
  vi.stubEnv("PATH", `${folder}:/usr/sbin:/usr/bin:/sbin:/bin`);
  vi.stubEnv("SUDO_UID", String(userId));
  vi.stubEnv("HOME", folder); // This is root's home folder, which has no cargo.
  vi.stubEnv("CARGO_TARGET_DIR", undefined);
  return { home, folder };
}

test.skipIf(process.getuid?.() !== 0)(
  "under sudo, uses the invoking user's cargo and runs it as that user",
  async () => {
    const { home, folder } = await sudo();
    const orrery = new OrreryHome({ root: join(folder, "orrery") });
    const [cargo] = (await doctor(orrery, { target: "local" })).filter(({ name }) => name === "cargo");
    expect(cargo).toMatchObject({ status: "ok", found: "1.100.0" });
    const program = await cargoBuild("nodes/kv", "orrery-kv", { home: orrery });
    expect(program).toBe(join(home, ".cache/orrery/cargo/kv/release/orrery-kv"));
    const calls = (await readFile(join(folder, "calls"), "utf8")).trim().split("\n");
    expect(calls.at(-1)).toMatch(/^65534 build --release/);
    expect(calls.filter((call) => !call.startsWith(`${userId} `))).toEqual([]);
    for (const path of [".cargo", ".cargo/bin/cargo", ".cache/orrery/cargo/kv/built-from"]) {
      expect((await stat(join(home, path))).uid, path).toBe(userId);
    }
  },
);
