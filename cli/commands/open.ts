import { once } from "node:events";
import { resolve } from "node:path";
import type { KubeConfig, V1Service } from "@kubernetes/client-node";
import { InvalidArgumentError } from "commander";
import { findRun } from "../../analysis/results/run-folders.ts";
import { instanceLabel, orreryLabelSelector } from "../../components/kubernetes/labels.ts";
import {
  connectToExperiment,
  listDeployedPods,
  podAddress,
  selectPod,
  selectPort,
} from "../../engine/network/cluster/deployed-pods.ts";
import { forwardPort, type PodPort } from "../../engine/network/cluster/forward.ts";
import { ingressAddress } from "../../engine/network/cluster/ingress-address.ts";
import { formatRoute, readIngressRoutes } from "../../engine/network/cluster/ingress-routes.ts";
import { isReady, readyPodsOf } from "../../engine/network/cluster/pods.ts";
import { EnvironmentError, fileInputError } from "../../schema/errors.ts";
import { systems } from "../../schema/systems/index.ts";
import type { Page } from "../../schema/systems/system.ts";
import { coreApi } from "../../targets/kube-client.ts";
import { openInBrowser } from "../terminal/browser.ts";
import {
  type CommandSession,
  deployedArgumentHelp,
  deployedCommand,
  experimentOption,
  openSession,
  type ResultsOptions,
} from "../terminal/session.ts";

interface OpenOptions extends ResultsOptions {
  readonly experiment?: string;
  readonly port: string;
  readonly browser: boolean;
}

/** The name of a Service, and the setting that creates it. */
type PageSource = Pick<Page, "name" | "setting">;

const observabilityPages = ["prometheus", "jaeger", "grafana"].map((name) => ({
  name,
  setting: `observe.${name === "jaeger" ? "traces" : name}`,
}));
const networkPages = Object.values(systems).flatMap(({ pages }) =>
  pages.map(({ name, setting }: Page) => ({ name, setting: `network.${setting}` })),
);
/** All web pages by name, each with the experiment setting that enables it. */
const pages = new Map([...observabilityPages, ...networkPages].map((page) => [page.name, page]));
const choices = `${[...pages.keys(), "report"].join(", ")}, <group>-<port> for a port with an Ingress, or <member>:<port> with a port's name or number`;

/** Returns the page with a name, or the port that a custom network exposes under it. */
const pageNamed = (name: string): PageSource | undefined =>
  pages.get(name) ??
  (/^[a-z][a-z0-9]*(-+[a-z0-9]+)+$/.test(name) ? { name, setting: "`ingress` for that port" } : undefined);

function parsePage(text: string): string {
  if (pageNamed(text) !== undefined || text === "report" || /^[^:]+:[^:]+$/.test(text)) return text;
  throw new InvalidArgumentError(`Allowed choices are ${choices}.`);
}

/** `orrery open <page> [experiment]`: opens a web page, a dashboard or a run's report, or forwards a member's port. */
export const command = deployedCommand()
  .argument("<page>", choices, parsePage)
  .argument("[experiment]", `${deployedArgumentHelp}; required if several are deployed. For report: experiment/run-id`)
  .option(experimentOption[0], "the same as the argument")
  .option("-o, --results <folder>", "results folder, for `open report`", "results")
  .option("-p, --port <number>", "local port to listen on; 0 picks a free port", "0")
  .option("--no-browser", "print the URL without opening a browser")
  .action(async (name: string, argument: string | undefined, options: OpenOptions) => {
    const session = openSession(options);
    const experiment = argument ?? options.experiment;
    const page = pageNamed(name);
    if (page !== undefined) await openPage(page, experiment, options, session);
    else if (name === "report") await openReport(experiment, options, session);
    else await openMemberPort(name, experiment, options, session);
  });

/** Forwards `<member>:<port>`. It opens no browser, because most ports serve no page. */
async function openMemberPort(
  address: string,
  experiment: string | undefined,
  options: OpenOptions,
  session: CommandSession,
): Promise<void> {
  const [member = "", port = ""] = address.split(":");
  const { config, pods } = await listDeployedPods({ ...options, experiment });
  const pod = selectPod(pods, member);
  const target = { ...podAddress(pod), port: selectPort(pod, port) };
  if (!isReady(pod)) session.console.warn(`${target.pod} is not ready, so connections may fail`);
  await forwardUntilInterrupted(config, target, options, session, (url) =>
    session.console.result(url, { url, ...target }),
  );
}

async function openReport(run: string | undefined, options: OpenOptions, { console }: CommandSession): Promise<void> {
  if (run === undefined) {
    throw fileInputError("report", "no run was specified.", "Write `orrery open report <experiment>[/<run-id>]`.");
  }
  const { judgeRun } = await import("../../engine/run/judge/judge.ts"); // Imported lazily, because it loads slowly.
  const { reports } = await judgeRun(await findRun(resolve(options.results), run));
  console.result(reports.html, { report: reports.html });
  if (options.browser) openInBrowser(reports.html, console);
}

/**
 * Opens a page through its Ingress. Without a reachable Ingress, it forwards a local port until the command is
 * interrupted.
 */
async function openPage(
  page: PageSource,
  argument: string | undefined,
  options: OpenOptions,
  session: CommandSession,
): Promise<void> {
  const { console } = session;
  const { config, experiment } = await connectToExperiment(argument, options);
  const service = await findService(config, page, experiment);
  const namespace = service.metadata?.namespace ?? "";
  const served = await ingressAddress(config, namespace, page.name);
  const routes = (await readIngressRoutes(config, namespace)).filter((route) => route.service === page.name);
  const found = { namespace, ingressAddress: routes[0]?.address };
  for (const route of routes) console.info(formatRoute(route));
  if (served !== undefined) {
    console.result(served, { url: served, ...found, forwarded: false });
    if (options.browser && console.terminal) openInBrowser(served, console);
    return;
  }
  const pod = await readyPod(config, service);
  const reason = routes.length === 0 ? `because no Ingress serves ${page.name}` : "which bypasses the Ingress";
  console.info(`forwarding a local port to ${pod.pod}, ${reason}`);
  await forwardUntilInterrupted(config, pod, options, session, async (url) => {
    const withoutUi = page.name === "jaeger" ? await jaegerWithoutUi(url, service) : undefined;
    if (withoutUi !== undefined) console.warn(withoutUi.warning);
    const address = withoutUi?.queryUrl ?? url;
    console.result(address, { url: address, ...found, forwarded: true });
    if (options.browser && console.terminal && withoutUi === undefined) openInBrowser(address, console);
  });
}

async function forwardUntilInterrupted(
  config: KubeConfig,
  pod: PodPort,
  options: OpenOptions,
  { console, signals }: CommandSession,
  onListening: (url: string) => void | Promise<void>,
): Promise<void> {
  const forwarding = await forwardPort(config, pod, portOf(options), (reason) =>
    console.warn(`lost a connection to ${pod.pod}: ${reason}`),
  );
  try {
    await onListening(forwarding.url);
    console.info("press Ctrl-C to stop");
    if (!signals.command.aborted) await once(signals.command, "abort");
  } finally {
    await forwarding.close();
  }
}

/** Returns any ready pod behind the Service. All such pods serve the same content. */
async function readyPod(config: KubeConfig, { metadata, spec }: V1Service): Promise<PodPort> {
  const { name, namespace = "" } = metadata ?? {};
  const pod = (await readyPodsOf(config, namespace, spec?.selector ?? {}))[0]?.metadata?.name;
  const port = spec?.ports?.find((one) => one.name === "http")?.port;
  if (pod !== undefined && port !== undefined) return { namespace, pod, port };
  throw new EnvironmentError(
    `No pod of ${name} in ${namespace} is ready.`,
    `\`orrery pods --namespace ${namespace}\` shows why.`,
  );
}

/**
 * Returns the Service that serves a page.
 *
 * @throws InputError if no namespace has the Service, or if several do and no experiment was specified
 */
async function findService(config: KubeConfig, { name, setting }: PageSource, experiment?: string): Promise<V1Service> {
  const labelSelector = `${orreryLabelSelector}${experiment === undefined ? "" : `,${instanceLabel}=${experiment}`}`;
  const found = await coreApi(config).listServiceForAllNamespaces({
    labelSelector,
    fieldSelector: `metadata.name=${name}`,
  });
  const items = found.items.filter(({ spec }) => spec?.ports?.some((port) => port.name === "http"));
  const [only] = items;
  if (items.length === 1 && only !== undefined) return only;
  if (items.length > 1) {
    const names = items.map(({ metadata }) => metadata?.labels?.[instanceLabel]).join(", ");
    throw fileInputError(name, `several experiments have ${name}.`, `Specify one of them: ${names}.`);
  }
  const whose =
    experiment === undefined ? "The deployed experiments have" : `Experiment "${experiment}" is not deployed, or has`;
  throw fileInputError(
    name,
    `${whose} no ${name}.`,
    `Set ${setting} in its experiment file or with --set, and deploy it with \`orrery up\`.`,
  );
}

function portOf({ port }: OpenOptions): number {
  const number = Number(port);
  if (Number.isInteger(number) && number >= 0 && number <= 65_535) return number;
  throw fileInputError("--port", `${port} is not a valid port.`, "Use a number from 0 (any free port) to 65535.");
}

/** If Jaeger was built without its UI, returns the URL of its query API and a warning that names the alternatives. */
export async function jaegerWithoutUi(url: string, { metadata }: V1Service) {
  const page = await (await fetch(`${url}/`)).text();
  if (!page.includes("placeholder for the Jaeger UI")) return undefined;
  return {
    queryUrl: `${url}/api/traces?service=orrery-driver&limit=20`,
    warning:
      "this Jaeger was built from source and has no web UI, so the following URL returns JSON. " +
      `To see traces as waterfalls, run \`orrery open report ${metadata?.labels?.[instanceLabel]}\` after a run, and go to "Sampled operations". ` +
      "A cluster that pulls images, such as kind, has Jaeger's UI.",
  };
}
