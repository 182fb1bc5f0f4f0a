/**
 * Compares the CPU time of the template's first preview with that of a bare program with 20 Kubernetes resources. It installs
 * the packed package, and uses the embedded cluster. It needs root and GNU time.
 *
 *     node scripts/benchmark-preview.ts [pairs = 5]
 */
import { cp, mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { execute } from "../test/support/cli.ts";
import { packOrrery, withoutNpmVariables } from "../test/support/packed-package.ts";

const [pairs = 5] = process.argv.slice(2).map(Number);
const folder = await mkdtemp(join(tmpdir(), "orrery-preview-"));
const [template, bare] = [join(folder, "template"), join(folder, "template/bare")];
const env = withoutNpmVariables({});

async function succeed(cwd: string, program: string, ...args: string[]) {
  const outcome = await execute(program, args, { cwd, env });
  if (outcome.code !== 0) throw new Error(`${program} ${args.join(" ")} failed:\n${outcome.stdout}${outcome.stderr}`);
  return outcome;
}

const bareProgram = `import * as k8s from "@pulumi/kubernetes";
const provider = new k8s.Provider("cluster", { kubeconfig: process.env.KUBECONFIG });
for (let index = 0; index < 20; index += 1) new k8s.core.v1.ConfigMap(\`map-\${index}\`, { data: { key: "value" } }, { provider });
`;

async function install(): Promise<void> {
  await cp("examples/pulumi", template, { recursive: true });
  await succeed(template, "npm", "pkg", "set", `dependencies.orrery=file:${await packOrrery(folder, env)}`);
  await succeed(template, "npm", "install", "--no-audit", "--no-fund");
  const orrery = async (...args: string[]) =>
    JSON.parse((await succeed(template, "npx", "orrery", ...args, "--json")).stdout);
  const { kubeconfigPath } = await orrery("local", "up");
  const login = { PULUMI_HOME: folder, PULUMI_BACKEND_URL: `file://${folder}`, PULUMI_CONFIG_PASSPHRASE: "benchmark" };
  Object.assign(env, await orrery("env", "--tools"), login, {
    KUBECONFIG: kubeconfigPath,
    PULUMI_SKIP_UPDATE_CHECK: "true",
  });
  await mkdir(bare);
  await cp(join(template, "Pulumi.yaml"), join(bare, "Pulumi.yaml"));
  await writeFile(join(bare, "index.mts"), bareProgram);
  await succeed(template, "pulumi", "stack", "init", "local");
  await succeed(bare, "pulumi", "stack", "init", "bare");
}

async function previewSeconds(cwd: string): Promise<number> {
  const { stderr } = await succeed(cwd, "time", "-f", "%U %S", "pulumi", "preview", "--non-interactive");
  const [user, system] = stderr.trim().split(/\s/).slice(-2).map(Number);
  return Number(user) + Number(system);
}

try {
  console.error("installing the package");
  await install();
  await previewSeconds(template); // The first command also fills the file cache.
  const ratios: number[] = [];
  for (let pair = 0; pair < pairs; pair += 1) {
    const [own, other] = [await previewSeconds(template), await previewSeconds(bare)];
    console.log(`template ${own.toFixed(2)} s, bare program ${other.toFixed(2)} s`);
    ratios.push(own / other);
  }
  console.log(`median ratio: ${ratios.toSorted((a, b) => a - b)[Math.floor(pairs / 2)]?.toFixed(2)}`);
} finally {
  await rm(folder, { recursive: true, force: true });
}
