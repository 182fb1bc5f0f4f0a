import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { requireRust } from "../../../images/cargo.ts";

test("reports a Rust compiler that is missing, too old or not configured, and includes its output", async () => {
  const folder = await mkdtemp(join(tmpdir(), "orrery-cargo-"));
  const checkRust = (script?: string) => async () => {
    if (script !== undefined) await writeFile(join(folder, "cargo"), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
    await requireRust("nodes/kv", { PATH: folder });
  };
  await expect(checkRust()).rejects.toThrow(
    "nodes/kv needs a Rust compiler, version 1.100 or later: cargo is not on PATH",
  );
  await expect(checkRust("echo cargo 1.63.0")).rejects.toThrow("is version 1.63.0");
  await expect(checkRust("echo no default is configured >&2; exit 1")).rejects.toThrow(
    "its output was: no default is configured",
  );
  await expect(checkRust("echo cargo 1.100.0 and more")()).resolves.toBeUndefined();
  await rm(folder, { recursive: true });
});
