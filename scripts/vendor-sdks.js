// Pulumi downloads the plugin of every SDK in node_modules before any update. The SDKs that only the EKS cluster needs
// are therefore no dependencies: the package contains the few modules that it imports from them (decision 0056).
import { cpSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";

const sdks = ["@pulumi/aws", "@pulumi/docker-build"];

/** Copies the imported modules into `<dist>/vendor`, and points the compiled code to the copies. */
export function vendorSdks(dist) {
  const files = readdirSync(dist, { recursive: true }).filter((name) => name.endsWith(".js"));
  for (const sdk of sdks) {
    const source = join("node_modules", sdk);
    const target = join(dist, "vendor", sdk);
    const copy = (name) => cpSync(join(source, name), join(target, name));
    copy("LICENSE");
    copy("utilities.js"); // The module of a resource or a function requires only this one.
    // The version selects the plugin. The entry `pulumi`, by which Pulumi recognizes an SDK, is left out.
    const { version, license } = JSON.parse(readFileSync(join(source, "package.json"), "utf8"));
    writeFileSync(join(target, "package.json"), JSON.stringify({ version, license, type: "commonjs" }));
    for (const file of files.map((name) => join(dist, name))) {
      const code = readFileSync(file, "utf8");
      const rewritten = code.replaceAll(new RegExp(`from "${sdk}/([^"]+)"`, "g"), (_import, name) => {
        copy(name);
        return `from "${relative(dirname(file), join(target, name)).replaceAll("\\", "/")}"`;
      });
      if (rewritten !== code) writeFileSync(file, rewritten);
    }
  }
}
