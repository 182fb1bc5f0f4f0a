import { mkdir, readFile, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { exec, run } from "../../../../toolchain/exec.ts";
import { goEnvironment } from "../../../../toolchain/install/go-build.ts";
import { applySubstitutes, removeUnusedApiGroups } from "../../../../toolchain/install/go-substitutes.ts";
import { temporaryFolder, temporaryHome } from "../../../support/toolchain.ts";

const hasGo = (await exec("sh", ["-c", "command -v go"])).code === 0;

async function write(folder: string, files: Readonly<Record<string, string>>): Promise<void> {
  for (const [name, text] of Object.entries(files)) {
    await mkdir(dirname(join(folder, name)), { recursive: true });
    await writeFile(join(folder, name), text);
  }
}

test.skipIf(!hasGo)(
  "substituting a stub for one Go package affects no other package and does not modify the original module's files",
  async () => {
    const folder = await temporaryFolder();
    await write(folder, {
      "main/go.mod": [
        "module example.test/main",
        "go 1.21",
        "require example.test/library v0.0.0",
        "replace example.test/library => ../library",
      ].join("\n"),
      "main/go.sum": "",
      "main/main.go":
        'package main\n\nimport (\n\t_ "example.test/library/heavy"\n\t_ "example.test/library/light"\n)\n\nfunc main() {}\n',
      "library/go.mod": "module example.test/library\ngo 1.21\n",
      "library/heavy/heavy.go": 'package heavy\n\nimport _ "net/http"\n',
      "library/heavy/more.go": "package heavy\n",
      "library/light/light.go": 'package light\n\nimport _ "sort"\n',
      "stand-ins/example.test/library/heavy/heavy.go": "package heavy\n",
    });
    const options = { cwd: join(folder, "main"), env: goEnvironment(await temporaryHome(), process.env) };
    const listDependencies = async (...flags: string[]) =>
      (await run("go", ["list", "-deps", ...flags, "."], options)).trim().split("\n");
    expect(await listDependencies()).toEqual(expect.arrayContaining(["net/http", "sort"]));

    const folders = { from: join(folder, "stand-ins"), to: join(folder, "copies") };
    const flag = await applySubstitutes(["example.test/library"], folders, options);

    const packages = await listDependencies(flag);
    expect(packages).toEqual(expect.arrayContaining(["example.test/library/heavy", "sort"]));
    expect(packages).not.toContain("net/http");
    expect(await readFile(join(folder, "library/heavy/heavy.go"), "utf8")).toContain("net/http");
  },
  120_000,
);

test("removes unused API groups from client-go", async () => {
  const client = await temporaryFolder();
  const clientset = (groups: readonly string[]) =>
    [
      "import (",
      ...groups.map((group) => `\t${group}v1 "k8s.io/client-go/kubernetes/typed/${group}/v1"`),
      ")",
      ...groups.map((group) => `\t${group}V1 *${group}v1.Client`),
      ...groups.flatMap((group) => [
        `func (c *Clientset) ${group}V1() ${group}v1.Interface {`,
        `\treturn c.${group}V1`,
        "}",
      ]),
      ...groups.flatMap((group) => [
        `\tcs.${group}V1, err = ${group}v1.NewForConfigAndClient(&config, httpClient)`,
        "\tif err != nil {",
        "\t\treturn nil, err",
        "\t}",
      ]),
      "",
    ].join("\n");
  const informers = [
    '\tcore "k8s.io/client-go/informers/core"\n',
    '\tevents "k8s.io/client-go/informers/events"\n\tEvents() events.Interface\n',
  ];
  const generic = ['\tv1 "k8s.io/api/apps/v1"\n', "\tcase v1.Pods:\n\t\treturn pods\n", "\tschema.Resource\n"];
  await write(client, {
    "kubernetes/clientset.go": clientset(["core", "events", "rbac", "storage"]),
    "informers/factory.go": informers.join(""),
    "informers/generic.go": generic.join(""),
  });
  await removeUnusedApiGroups(client);
  expect(await readFile(join(client, "kubernetes/clientset.go"), "utf8")).toBe(clientset(["core", "storage"]));
  expect(await readFile(join(client, "informers/factory.go"), "utf8")).toBe(informers[0]);
  expect(await readFile(join(client, "informers/generic.go"), "utf8")).toBe(generic[2]);
});
