/** Runs Helm or Kustomize for schema/charts/render.ts. It reads a request as JSON, and prints the result or the error. */
import { hash } from "node:crypto";
import { mkdir, mkdtemp, readdir, rename, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import type { RenderRequest } from "../../schema/charts/render.ts";
import { messageOf } from "../../schema/errors.ts";
import { exec } from "../exec.ts";
import { ifMissing } from "../files.ts";
import { OrreryHome } from "../home.ts";
import { lineProgress } from "../progress.ts";
import { resolveTools } from "../toolchain.ts";
import { tools } from "../versions.ts";
import { withLookupServer } from "./lookup-server.ts";

const home = OrreryHome.fromEnvironment();
const progress = lineProgress((line) => process.stderr.write(`${line}\n`));

async function runTool(name: "helm" | "kustomize", args: readonly string[]): Promise<string> {
  const program = (await resolveTools(home, [name], { progress })).path(name);
  const { code, stdout, stderr } = await exec(program, args);
  if (code === 0) return stdout;
  throw new Error(
    stderr
      .replace(/^Error: /m, "")
      .replace(/\s*Use --debug flag.*/, "")
      .trim(),
  );
}

/** Returns the path of a published chart's archive. Each version is downloaded once. */
async function pullChart({ pull, repo, version }: Extract<RenderRequest, { pull: string }>): Promise<string> {
  const folder = join(home.cache, "charts");
  const archive = join(folder, `${hash("sha256", JSON.stringify([pull, repo, version])).slice(0, 24)}.tgz`);
  if ((await ifMissing(readdir(folder), [])).some((name) => join(folder, name) === archive)) return archive;
  await mkdir(folder, { recursive: true });
  const work = await mkdtemp(join(folder, "download-"));
  try {
    process.stderr.write(`downloading the chart ${pull} ${version}\n`);
    await runTool("helm", [
      "pull",
      pull,
      "--version",
      version,
      "--destination",
      work,
      ...(repo ? ["--repo", repo] : []),
    ]);
    await rename(join(work, (await readdir(work))[0] ?? ""), archive);
    return archive;
  } finally {
    await rm(work, { recursive: true, force: true });
  }
}

async function renderChart(request: Extract<RenderRequest, { chart: string }>): Promise<string> {
  const { name, chart, namespace, values, existing } = request;
  const work = await mkdtemp(join(tmpdir(), "orrery-chart-")); // Only the user can read it, and values may be secret.
  try {
    const args = [
      "template",
      name,
      chart,
      "--namespace",
      namespace,
      "--kube-version",
      tools.kubernetes.version,
      "--include-crds",
    ];
    for (const [index, content] of values.entries()) {
      await writeFile(join(work, `values-${index + 1}.yaml`), content);
      args.push("--values", join(work, `values-${index + 1}.yaml`));
    }
    if (existing === undefined) return await runTool("helm", args);
    const upgrade = [
      "--is-upgrade",
      "--dry-run=server",
      "--disable-openapi-validation",
      "--kubeconfig",
      join(work, "kubeconfig"),
    ];
    return await withLookupServer(existing, async (kubeconfig) => {
      await writeFile(join(work, "kubeconfig"), kubeconfig, { mode: 0o600 });
      return await runTool("helm", [...args, ...upgrade]);
    });
  } finally {
    await rm(work, { recursive: true, force: true });
  }
}

async function answer(request: RenderRequest): Promise<string> {
  if ("kustomize" in request) return await runTool("kustomize", ["build", request.kustomize]);
  return "pull" in request ? await pullChart(request) : await renderChart(request);
}

try {
  process.stdout.write(await answer(JSON.parse(await text(process.stdin))));
} catch (error) {
  process.stdout.write(messageOf(error));
  process.exitCode = 1;
}
