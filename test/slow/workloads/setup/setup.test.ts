import { randomBytes } from "node:crypto";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { setupSecrets } from "../../../../schema/network/setup.ts";
import { extractOnce, packArchive, unpackArchive } from "../../../../workloads/setup/archive.ts";
import { store } from "../../../../workloads/setup/store.ts";

let root: string;
const at = (path: string) => join(root, path);
const write = (path: string, content: string | Buffer, mode = 0o644) => {
  fs.mkdirSync(join(at(path), ".."), { recursive: true });
  fs.writeFileSync(at(path), content, { mode });
};
const members = 11;
const packed = () => packArchive(at("in"), members);
const extract = (folder: string) => extractOnce(unpackArchive(packed()), folder, at("out"), at("marker"));

beforeEach(() => {
  root = fs.mkdtempSync(join(tmpdir(), "orrery-setup-"));
  for (const folder of ["shared", ...Array(members).keys()]) fs.mkdirSync(at(`in/${folder}`), { recursive: true });
});
afterEach(() => fs.rmSync(root, { recursive: true }));

describe("the archive", () => {
  test("gives a member only its own folder, and preserves file modes, empty folders and symbolic links", () => {
    write("in/1/config/key", "one", 0o600);
    write("in/1/run", "#!/bin/sh", 0o755);
    write("in/10/other", "ten");
    fs.mkdirSync(at("in/1/data"), { mode: 0o700 });
    fs.symlinkSync("/setup/shared/genesis", at("in/1/genesis"));
    extract("1");
    expect(fs.readdirSync(at("out"), { recursive: true }).toSorted()).toEqual([
      "config",
      "config/key",
      "data",
      "genesis",
      "run",
    ]);
    expect(["config/key", "run", "data"].map((path) => fs.statSync(at(`out/${path}`)).mode & 0o777)).toEqual([
      0o600, 0o755, 0o700,
    ]);
    expect(fs.readlinkSync(at("out/genesis"))).toBe("/setup/shared/genesis");
    expect(fs.readFileSync(at("out/config/key"), "utf8")).toBe("one");
  });

  describe("with a pod group", () => {
    const packedWithGroup = () => packArchive(at("in"), members, undefined, { boot: 2 });
    beforeEach(() => {
      for (const folder of ["boot/0", "boot/1"]) fs.mkdirSync(at(`in/${folder}`), { recursive: true });
    });

    test.each(["1", "boot/1"])("gives a pod only the contents of its own folder (%s)", (folder) => {
      for (const podFolder of ["1", "boot/0", "boot/1"]) write(`in/${podFolder}/key`, podFolder);
      extractOnce(unpackArchive(packedWithGroup()), folder, at("out"), at("marker"));
      expect(fs.readdirSync(at("out"))).toEqual(["key"]);
      expect(fs.readFileSync(at("out/key"), "utf8")).toBe(folder);
    });

    test.each([
      ["in/boot/2/key", /boot\/2, which no member would receive.*boot\/0\/ to \S+boot\/1\//],
      ["in/boot/key", /boot\/key, which no member would receive/],
      ["in/other/0/key", /only if network\.setup\.groups lists it/],
      ["elsewhere", /wrote no files/],
    ])("is rejected if setup writes only %s", (path, message) => {
      write(path, "key");
      expect(packedWithGroup).toThrow(message);
    });
  });

  describe("for a twin (a second instance of a member)", () => {
    const filesOfTwin = (share?: string[]) => {
      extractOnce(unpackArchive(packArchive(at("in"), members, { of: [1], share })), "10", at("out"), at("marker"));
      const paths = fs
        .readdirSync(at("out"), { recursive: true, encoding: "utf8" })
        .filter((path) => path.includes("key"));
      return Object.fromEntries(paths.map((path) => [path, fs.readFileSync(at(`out/${path}`), "utf8")]));
    };
    beforeEach(() => {
      for (const name of ["config/signing_key", "config/signing_key.old", "config/node_key", "store/a/key"])
        write(`in/1/${name}`, "member");
    });

    test("contains the original member's files at the paths listed as shared, and the twin's own files at all other paths", () => {
      for (const name of ["config/signing_key", "config/node_key"]) write(`in/10/${name}`, "twin");
      expect(filesOfTwin(["config/signing_key", "store/a"])).toEqual({
        "config/signing_key": "member",
        "config/node_key": "twin",
        "store/a/key": "member",
      });
    });

    test("is a copy of the original member's folder if no shared paths are listed", () => {
      write("in/10/other_key", "twin");
      expect(Object.values(filesOfTwin())).toEqual(["member", "member", "member", "member"]);
    });

    test("is rejected if a shared path does not exist, or if setup wrote no files for the twin", () => {
      expect(() => filesOfTwin(["config/signing"])).toThrow(/no file at \S+\/1\/config\/signing, which the twin/);
      expect(() => filesOfTwin(["config/signing_key"])).toThrow(/setup wrote nothing to \S+\/10\//);
    });
  });

  test("is split into parts that fit into Secrets, even if every member has a copy of a 4 MB file of random bytes", () => {
    const genesis = randomBytes(4_200_000);
    for (const folder of ["shared", ...Array(members).keys()]) write(`in/${folder}/genesis`, genesis);
    expect(Math.max(...packed().map(({ length }) => length))).toBeLessThan(2 ** 20);
    extract("shared");
    expect(fs.readFileSync(at("out/genesis")).equals(genesis)).toBe(true);
  });

  test("is extracted only once, resumes an interrupted extraction, and does not overwrite existing files on the volume", () => {
    for (const name of ["data/state", "data/key"]) write(`in/0/${name}`, "initial");
    for (const name of ["out/data/state", "out/data/blocks", "marker.partial"]) write(name, "later");
    extract("0");
    const contents = ["state", "blocks", "key"].map((name) => fs.readFileSync(at(`out/data/${name}`), "utf8"));
    expect(contents).toEqual(["later", "later", "initial"]);
    fs.rmSync(at("out/data/key"));
    extract("0");
    expect(fs.existsSync(at("out/data/key"))).toBe(false);
  });

  test.each([
    ["in/shared/random", () => randomBytes(8_000_001), /8 MB after compression/],
    ["in/shared/zeros", () => Buffer.alloc(32_000_001), /32 MB before compression/],
    ["in/node0/key", () => "key", /node0, which no member would receive/],
    ["elsewhere", () => "key", /wrote no files/],
  ])("is rejected if setup writes only %s", (path, content, message) => {
    write(path, content());
    expect(packed).toThrow(message);
  });

  test("counts identical files once, even if two copies would exceed the size limit", () => {
    const blocks = Buffer.alloc(17_000_000, "block");
    for (const folder of [0, 1, 2]) write(`in/${folder}/blocks`, blocks);
    extract("2");
    expect(fs.readFileSync(at("out/blocks")).equals(blocks)).toBe(true);
  });

  test("is rejected with a list of its largest distinct files if it is too large", () => {
    write("in/shared/genesis", Buffer.alloc(1_000_000));
    for (const folder of [0, 1]) write(`in/${folder}/blocks`, Buffer.alloc(16_000_000));
    write("in/2/state", Buffer.alloc(17_000_000));
    expect(packed).toThrow(/are:\n.*2\/state \(17 MB\)\n.*0\/blocks \(16 MB\)\n.*genesis \(1 MB\)\nDelete/);
  });

  test("is rejected with a list of files ranked by compressed size if only the compressed size exceeds the limit", () => {
    write("in/0/zeros", Buffer.alloc(20_000_000));
    write("in/1/random", randomBytes(8_100_000));
    expect(packed).toThrow(/after compression are:\n.*1\/random \(8.1 MB\)\n.*0\/zeros \(0.02 MB\)/);
  });

  test("cannot be unpacked from a mix of parts from two setup runs", () => {
    const [first = [], second = []] = [1, 2].map(() => {
      write("in/shared/genesis", randomBytes(1_100_000));
      return packed();
    });
    expect(() => unpackArchive([...first.slice(0, 1), ...second.slice(1)])).toThrow(/damaged/);
  });
});

describe("storing the setup output", () => {
  async function writtenSecrets(recorded: string | undefined, hasSecret: boolean): Promise<string[]> {
    const names: string[] = [];
    const kubernetes = {
      configMapValue: async () => recorded,
      hasSecret: async () => hasSecret,
      applySecret: async (_: string, name: string) => void names.push(name),
    };
    await store(kubernetes, "namespace", "inputs", [Buffer.from("a")]);
    return names;
  }

  test("overwrites the output of an earlier setup run if no member has used it", async () => {
    expect(await writtenSecrets(undefined, true)).toEqual(setupSecrets);
  });
  test("stores the output if none exists yet, even if the ConfigMap that marks it as in use was already applied", async () => {
    expect(await writtenSecrets("inputs", false)).toEqual(setupSecrets);
  });
  test("never replaces output that members are using", async () => {
    expect(await writtenSecrets("inputs", true)).toEqual([]);
    await expect(writtenSecrets("other inputs", true)).rejects.toThrow(/different setup/);
  });
});
