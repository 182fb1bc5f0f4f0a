import { describe, expect, test } from "vitest";
import { isExcludedFromImage, projectFingerprint } from "../../../images/npm-project.ts";

describe("the image of an npm project", () => {
  test.each([
    "/a/index.js.map",
    "/a/index.d.ts",
    "/a/README.md",
    "/.package-lock.json",
    "/a/node_modules/.bin",
    "/classic-level/prebuilds/win32-x64",
    "/sqlite3/build/Makefile",
    "/sqlite3/build/Release/obj.target",
    "/sqlite3/build/Release/sqlite3.a",
  ])("excludes %s", (path) => expect(isExcludedFromImage(path, ["sqlite3"])).toBe(true));

  test.each([
    "/a/index.js",
    "/a/package.json",
    "/a/build/index.js", // Many packages keep their runtime code here.
    "/a/src/index.js",
    "/a/docs/x.js",
    "/a/lib/__tests__/x.js", // The js-ceramic daemon imports some of these files.
    "/classic-level/prebuilds/linux-x64/node.napi.glibc.node",
    "/sqlite3/build",
    "/sqlite3/build/Release",
    "/sqlite3/build/Release/node_sqlite3.node",
    "/sqlite3/lib/sqlite3.js",
  ])("includes %s", (path) => expect(isExcludedFromImage(path, ["sqlite3"])).toBe(false));

  test("gets a different fingerprint if the lockfile, the native modules to rebuild or the excluded paths change", async () => {
    const fingerprintOf = (part: object) => projectFingerprint({ project: "images/ceramic", ...part });
    const fingerprints = await Promise.all([
      fingerprintOf({}),
      fingerprintOf({ rebuild: ["sqlite3"] }),
      fingerprintOf({ except: ["aws-sdk/dist"] }),
      fingerprintOf({ project: "images/ganache" }),
    ]);
    expect(new Set(fingerprints).size).toBe(fingerprints.length);
    expect(await fingerprintOf({})).toBe(fingerprints[0]);
  });
});
