import { readFile, writeFile } from "node:fs/promises";
import { homedir } from "node:os";
import { exec } from "../toolchain/exec.ts";

/**
 * Replaces fixtures that were written from documentation with the output of the real tools. It reruns the commands of
 * the named fixtures in the given order:
 *
 *     node scripts/record-fixtures.ts minikube profiles-none start profiles-running addons delete
 *
 * Some failures, such as a full disk or expired credentials, cannot be triggered safely, so their fixtures remain
 * unchanged.
 */
const [tool = "", ...names] = process.argv.slice(2);
const file = `test/fixtures/${tool}/answers.json`;
const fixtures: Record<string, { readonly args: readonly string[]; readonly code: number | null }> = JSON.parse(
  await readFile(file, "utf8"),
);
const versionArgs: Readonly<Record<string, readonly string[]>> = {
  aws: ["--version"],
  docker: ["version", "--format", "{{.Server.Version}}"],
  minikube: ["version", "--short"],
};
const source = `recorded: ${tool} ${(await exec(tool, versionArgs[tool] ?? [])).stdout.trim()}`;

/** Redacts user-specific data: folders, the account number, the caller's identity and the cluster's address. */
const redact = (text: string) =>
  text
    .replaceAll("orrery-fixtures", "orrery")
    .replaceAll(process.env.MINIKUBE_HOME || homedir(), "/home/user")
    .replaceAll(/(?<=[:"])\d{12}(?=[:"])/g, "123456789012")
    .replaceAll(/("(?:UserId|endpoint|data|issuer)": ")[^"]+/g, "$1EXAMPLE")
    .replaceAll(/(:(?:user|assumed-role)\/)[^"\s]+/g, "$1example");

for (const name of names) {
  const known = fixtures[name];
  if (known === undefined) throw new Error(`${file} has no answer ${name}`);
  const { code, stdout, stderr } = await exec(tool, known.args);
  if ((code === 0) !== (known.code === 0)) throw new Error(`This is not what ${name} stands for:\n${stdout}${stderr}`);
  Object.assign(fixtures, {
    [name]: { source, args: known.args, code, stdout: redact(stdout), stderr: redact(stderr) },
  });
}
await writeFile(file, `${JSON.stringify(fixtures, null, 2)}\n`);
