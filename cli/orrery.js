#!/usr/bin/env node
// Plain JavaScript on purpose: it must start on any Node to say which one is needed.
import { spawn } from "node:child_process";
import module from "node:module";
import { constants, tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

// Recompiling all modules would take a third of a short command's CPU time. Programs that Pulumi starts do the same.
process.env.NODE_COMPILE_CACHE ??= join(tmpdir(), "orrery-compile-cache");

// npm and npx start a command through a shell, which does not forward their signals. If that shell dies, the command stops.
// Other parents are not watched, and neither is a script that uses `&`: their user may want the command to continue.
const script = process.env.npm_lifecycle_script ?? "";
if (/\borrery(\.js)?['"]?(\s|$)/.test(script) && !/(?<![&>])&(?![&>])|\bsetsid\b/.test(script)) {
  const parent = process.ppid;
  const watch = setInterval(() => {
    if (process.ppid === parent) return;
    clearInterval(watch);
    process.kill(process.pid, "SIGTERM");
  }, 200).unref();
}

const file = fileURLToPath(import.meta.url);
const [major = 0] = process.versions.node.split(".").map(Number);
if (major >= 26) {
  module.enableCompileCache();
  // Node runs the checkout's TypeScript as it is, but none below node_modules: an installed package is compiled.
  await import(file.includes("node_modules") ? "../dist/cli/main.js" : "./main.ts");
} else {
  const program = nodeOfPackage();
  if (program === undefined) {
    console.error(`orrery needs Node.js 26 or later; this is ${process.versions.node}.`);
    console.error("  Install a current one from https://nodejs.org, then run the command again.");
    process.exit(3);
  }
  const child = spawn(program, [file, ...process.argv.slice(2)], { stdio: "inherit" });
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => child.kill(signal));
  child.on("error", (error) => {
    console.error(`orrery: ${program} does not start: ${error.message}`);
    process.exit(4);
  });
  child.on("exit", (code, signal) => process.exit(code ?? 128 + constants.signals[signal]));
}

/** The Node.js that npm installs beside Orrery on Linux, if it is there. */
function nodeOfPackage() {
  try {
    const manifest = module.createRequire(file).resolve(`node-${process.platform}-${process.arch}/package.json`);
    return join(dirname(manifest), "bin/node");
  } catch {
    return undefined;
  }
}
