import { existsSync, readFileSync } from "node:fs";
import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { run } from "../../../toolchain/exec.ts";
import { OrreryHome } from "../../../toolchain/home.ts";
import { lintNative } from "../../support/native-lint.ts";
import { pythonPrograms } from "../../support/python.ts";

/** The Rust and Go files of release 20dcbb3, which predate the lint check. No file is ever added to this list. */
const exempt = readFileSync("test/integration/native/lint-exempt.txt", "utf8").trim().split("\n");

test("new Rust and Go files pass clippy, rustfmt, go vet and gofmt", async () => {
  const targets = join(OrreryHome.fromEnvironment().cache, "cargo");
  const findings = await lintNative({ root: resolve("."), exempt: new Set(exempt), targets });
  expect(findings.map(({ file, tool, message }) => `${file}: ${tool}: ${message}`)).toEqual([]);
});

test("Python files pass ruff", async () => {
  const ruff = join(await pythonPrograms(["ruff==0.17.9"]), "ruff");
  const options = ["--no-cache", "--line-length", "120", "--target-version", "py311"];
  // These programs of test networks predate the check.
  const folders = ["test", "--exclude", "test/e2e,test/releases"];
  await run(ruff, ["check", ...options, "--select", "E,F,I,B,UP", "examples"]);
  await run(ruff, ["format", "--check", ...options, "examples"]);
  await run(ruff, ["check", ...options, "--select", "E,F,I,B,ANN,UP", "--ignore", "ANN401", ...folders]);
  expect(await run(ruff, ["format", "--check", ...options, ...folders])).toMatch(/already formatted/);
});

test("the exempt list does not grow and contains no deleted files", () => {
  expect(exempt.length).toBeLessThanOrEqual(215);
  expect(exempt.filter((file) => !existsSync(file))).toEqual([]);
});

describe("the lint check", () => {
  /** Files that are exempt from linting and have findings from every tool. `x==x` in lib.rs is a clippy error. */
  const legacy = {
    "crate/Cargo.toml": '[package]\nname = "sample"\nversion = "0.1.0"\nedition = "2024"\n',
    "crate/Cargo.lock": 'version = 4\n\n[[package]]\nname = "sample"\nversion = "0.1.0"\n',
    "crate/src/lib.rs": "pub mod added;\npub fn same(x:u8)->bool{x==x}\n",
    "module/go.mod": "module sample\n\ngo 1.21\n",
    "module/old.go": 'package sample\nimport "fmt"\nfunc Old()   { fmt.Printf("%d", "text") }\n',
  };
  const clean = {
    "crate/src/added.rs": "pub fn one() -> u8 {\n    1\n}\n",
    "module/added.go": "package sample\n\nfunc One() int { return 1 }\n",
  };

  /** Lints a new repository with the legacy files and the added files, and returns each finding's file and tool. */
  async function lint(added: Readonly<Record<string, string>>): Promise<string[]> {
    const folder = await mkdtemp(join(tmpdir(), "orrery-lint-"));
    onTestFinished(() => rm(folder, { recursive: true }));
    const root = join(folder, "repository");
    for (const [file, text] of Object.entries({ ...legacy, ...clean, ...added })) {
      await mkdir(dirname(join(root, file)), { recursive: true });
      await writeFile(join(root, file), text);
    }
    await run("git", ["init", "--quiet"], { cwd: root });
    const findings = await lintNative({ root, exempt: new Set(Object.keys(legacy)), targets: join(folder, "targets") });
    return findings.map(({ file, tool }) => `${file}: ${tool}`).sort();
  }

  test("ignores the findings in exempt files", async () => {
    expect(await lint({})).toEqual([]);
  });

  test("reports each tool's findings in new files, including test files", async () => {
    const findings = await lint({
      "crate/src/added.rs": "pub fn one()->u8{1}\n",
      "crate/tests/added.rs":
        "#[test]\nfn empty() {\n    assert!(std::env::args().collect::<String>().len() > 0);\n}\n",
      "module/added.go": "package sample\nfunc One()   int { return 1 }\n",
      "module/added_test.go":
        'package sample\n\nimport "testing"\n\nfunc TestOne(t *testing.T) { t.Logf("%d", "text") }\n',
    });
    expect(findings).toEqual([
      "crate/src/added.rs: rustfmt",
      "crate/tests/added.rs: clippy",
      "module/added.go: gofmt",
      "module/added_test.go: go vet",
    ]);
  });

  test.each([
    [
      "crate/src/lib.rs",
      "pub mod added;\npub fn broken() -> u8 { missing }\n",
      /cargo clippy in crate failed.*missing/s,
    ],
    ["module/old.go", "package sample\n\nfunc Broken() int { return missing }\n", /go vet in module failed.*missing/s],
  ])(
    "fails if the exempt file %s does not compile, because new files then cannot be checked",
    async (file, text, error) => {
      await expect(lint({ [file]: text })).rejects.toThrow(error);
    },
  );
});
