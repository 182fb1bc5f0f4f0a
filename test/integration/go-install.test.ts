import { mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { goInstallScript } from "../../images/assembled.ts";
import { run } from "../../toolchain/exec.ts";
import { OrreryHome } from "../../toolchain/home.ts";
import { runGoInstall } from "../../toolchain/install/go-build.ts";

let folder: string;

/** Publishes a version of a module in the folder that serves as the module proxy. */
async function publish(
  name: string,
  directives: string,
  files: Readonly<Record<string, string | Buffer>>,
  version = "v1.0.0",
): Promise<void> {
  const cwd = join(folder, name);
  const versions = join(folder, "proxy/example.com", name, "@v");
  const mod = `module example.com/${name === "fork" ? "patched" : name}\ngo 1.21\n${directives}\n`;
  const listed = {
    [`${versions}/list`]: version,
    [`${versions}/${version}.mod`]: mod,
    [`${versions}/${version}.info`]: JSON.stringify({ Version: version }),
  };
  for (const [path, text] of Object.entries({ ...files, "go.mod": mod, ...listed })) {
    await mkdir(dirname(resolve(cwd, path)), { recursive: true });
    await writeFile(resolve(cwd, path), text);
  }
  const archive = `--prefix=example.com/${name}@${version}/ -o ${versions}/${version}.zip $(git write-tree)`;
  await run("sh", ["-c", `git init -q && git add . && git archive ${archive}`], { cwd });
}

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "orrery-go-"));
  vi.stubEnv("GOPROXY", `file://${folder}/proxy`).stubEnv("GONOSUMDB", "example.com");
  vi.stubEnv("GOMODCACHE", join(folder, "modules"));
  await publish("sibling", "", { "a.go": 'package sibling\nconst Name = "sibling"' });
  await publish("patched", "", { "a.go": 'package patched\nconst Name = "original"' });
  await publish("fork", "", { "a.go": 'package patched\nconst Name = "fork"' });
  const requires = "require (\n\texample.com/sibling v1.0.0\n\texample.com/patched v1.0.0\n)";
  const replaces =
    "replace (\n\texample.com/sibling => ../sibling\n\texample.com/patched => example.com/fork v1.0.0\n)";
  const source = `package main
import ("os"; "example.com/sibling"; "example.com/patched")
func main() { os.Stdout.WriteString(sibling.Name + " " + patched.Name) }`;
  await publish("plain", requires, { "cmd/node/main.go": source });
  await publish("replacing", `${requires}\n${replaces}`, { "cmd/node/main.go": source });
  await publish("outdated", "", { "a.go": "package outdated\nconst Name = removedFromGo" });
  await publish("outdated", "", { "a.go": 'package outdated\nconst Name = "repaired"' }, "v1.1.0");
  await publish("old", "require example.com/outdated v1.0.0", {
    "cmd/node/main.go": `package main
import ("os"; "example.com/outdated")
func main() { os.Stdout.WriteString(outdated.Name) }`,
  });

  await writeFile(join(folder, "answer.c"), "int answer(void) { return 42; }");
  await run("gcc", ["-shared", "-fPIC", "-o", "libanswer.so", "answer.c"], { cwd: folder });
  await publish("native", "", {
    "cmd/node/libanswer.so": await readFile(join(folder, "libanswer.so")),
    "cmd/node/main.go": `package main
// #cgo LDFLAGS: -Wl,-rpath,\${SRCDIR} -L\${SRCDIR} -lanswer
// int answer(void);
import "C"
import ("os"; "strconv")
func main() { os.Stdout.WriteString(strconv.Itoa(int(C.answer()))) }`,
  });
});
afterAll(async () => {
  vi.unstubAllEnvs();
  await rm(folder, { recursive: true, force: true });
});

async function install(program: string, cgo = false, modules: readonly string[] = []): Promise<string> {
  const home = OrreryHome.fromEnvironment();
  const bin = join(await mkdtemp(join(folder, "root-")), "bin");
  await home.prepare();
  await runGoInstall(resolve(goInstallScript), { program, cgo, modules }, bin, { home });
  // Deletes the module cache, because the program must run without it, as it does in an image.
  await rm(join(folder, "modules"), { recursive: true });
  return await run(join(bin, "node"), []);
}

test("a program is built from the module proxy", async () => {
  expect(await install("example.com/plain/cmd/node@v1.0.0")).toBe("sibling original");
});

test("a program is built from a proxy that does not list the versions of its module", async () => {
  await publish("unlisted", "", {
    "cmd/node/main.go": 'package main\nimport "os"\nfunc main() { os.Stdout.WriteString("built") }',
  });
  await rm(join(folder, "proxy/example.com/unlisted/@v/list"));
  expect(await install("example.com/unlisted/cmd/node@v1.0.0")).toBe("built");
});

test("go.mod `replace` directives are applied if they point to a module, and ignored if they point to an outside folder", async () => {
  expect(await install("example.com/replacing/cmd/node@v1.0.0")).toBe("sibling fork");
});

test("a program with C code builds only with cgo, and is installed with the shared library that its module contains", async () => {
  const program = "example.com/native/cmd/node@v1.0.0";
  await expect(install(program)).rejects.toThrow("build constraints exclude all Go files");
  expect(await install(program, true)).toBe("42");
});

test("a nonexistent version fails with Go's error message", async () => {
  await expect(install("example.com/plain/cmd/node@v2.0.1")).rejects.toThrow(/node@v2.0.1 cannot be built.*go: /s);
});

test("a compile error is reported with the compiler's message and without the names of other packages", async () => {
  await expect(install("example.com/old/cmd/node@v1.0.0")).rejects.toThrow(
    /cannot be built: Go reports:\n# example.com\/outdated\n\S+a.go:2:14: undefined: removedFromGo$/m,
  );
});

test("a listed module replaces the version that the program requires", async () => {
  expect(await install("example.com/old/cmd/node@v1.0.0", false, ["example.com/outdated@v1.1.0"])).toBe("repaired");
});

test("a listed module that the program does not use is an error", async () => {
  await expect(install("example.com/plain/cmd/node@v1.0.0", false, ["example.com/outdated@v1.1.0"])).rejects.toThrow(
    "example.com/outdated is not a module that the program uses",
  );
});
