/**
 * Compares saving and restoring a volume with `tar` and `zstd` on the same data. It needs GNU time, tar and zstd.
 *
 *     node scripts/benchmark-saved.ts [files = 1000] [megabytes = 2000]
 */
import { spawnSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

const [files = 1_000, megabytes = 2_000] = process.argv.slice(2).map(Number);
const folder = mkdtempSync(join(tmpdir(), "orrery-benchmark-"));
const [data, archive, saved] = [join(folder, "data"), join(folder, "data.tar.zst"), join(folder, "saved.orrery")];
const name = "benchmark-saved";
const orrery = [process.execPath, "cli/orrery.js"];
const storage = `${Math.ceil(1.5 * (megabytes + files / 250))}Mi`;

/** Runs a command, and prints its times, the memory of its largest process, and the transfers that it reports. */
function measure(step: string, ...command: string[]): void {
  spawnSync("sync");
  const format = "%e s, %U s user, %S s system, %M KiB";
  const { status, stderr, error } = spawnSync("time", ["-f", format, ...command], { encoding: "utf8" });
  if (status !== 0) throw new Error(`${step} failed: ${error?.message ?? stderr}`);
  const lines = stderr.trimEnd().split("\n");
  process.stdout.write(
    `${[`${step}: ${lines.at(-1)}`, ...lines.filter((line) => line.includes(": done, "))].join("\n  ")}\n`,
  );
}

function up(setting: string): string[] {
  const settings = [`name=${name}`, `network.volume.storage=${storage}`, "network.cpu=1", setting];
  return [...orrery, "up", "test/e2e/aging-chain.yaml", ...settings.flatMap((one) => ["--set", one])];
}

/** Each record is half text and half random, so the data compresses to about half its size. */
function writeData(): void {
  for (let file = 0; file < files; file += 1) {
    const parent = join(data, String(Math.floor(file / 10_000)));
    if (file % 10_000 === 0) mkdirSync(parent, { recursive: true });
    const content = randomBytes(Math.ceil((megabytes * 1e6) / files));
    for (let offset = 0; offset < content.length; offset += 128)
      content.write(`{"file":${file},"offset":${offset}}`.padEnd(64), offset);
    writeFileSync(join(parent, `${file}.ldb`), content);
  }
}

try {
  process.stdout.write(`writing ${megabytes} MB in ${files} files\n`);
  writeData();
  measure("tar --zstd -c, and sync", "sh", "-c", 'tar --zstd -cf "$0" -C "$1" . && sync "$0"', archive, data);
  measure(
    "tar --zstd -x, and sync",
    "sh",
    "-c",
    'mkdir "$1" && tar --zstd -xf "$0" -C "$1" && sync -f "$1"',
    archive,
    `${data}-copy`,
  );
  measure("up with volume.from", ...up(`network.volume.from=${data}`));
  measure("save", ...orrery, "save", name, saved);
  measure("destroy", ...orrery, "destroy", name);
  measure("up with network.from", ...up(`network.from=${saved}`));
} finally {
  rmSync(folder, { recursive: true });
  measure("destroy", ...orrery, "destroy", name, "--remove");
}
