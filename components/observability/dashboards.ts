import { scrapeIntervalMs } from "../../schema/results/telemetry-files.ts";
import { systems } from "../../schema/systems/index.ts";
import type { Series } from "../../schema/systems/system.ts";
import { configPath } from "./names.ts";
import { usageSeries } from "./queries.ts";

/** One time series panel of a Grafana dashboard. */
interface Panel {
  readonly title: string;
  /** The PromQL queries, keyed by legend. */
  readonly queries: Readonly<Record<string, string>>;
  /** The Grafana unit identifier. */
  readonly unit: string;
  /** True if the axis does not start at 0, because the values are large and differ little. */
  readonly isOffset?: true;
}

interface Dashboard {
  readonly uid: string;
  readonly title: string;
  readonly panels: readonly Panel[];
}

const panelOf = ({ title, unit, query, label }: Series): Panel => ({
  title,
  unit,
  queries: { [`{{${label}}}`]: query },
});

/**
 * The dashboard for every experiment: the load as reported by the conductor, and the resource usage of pods and nodes.
 */
const runDashboard: Dashboard = {
  uid: "orrery-run",
  title: "Run",
  panels: [
    {
      title: "Operations",
      unit: "ops",
      queries: {
        offered: "sum(rate(orrery_worker_offered_total[15s]))",
        completed: "sum(rate(orrery_worker_completed_total[15s]))",
        failed: "sum(rate(orrery_worker_failed_total[15s]))",
      },
    },
    {
      title: "p99 latency of the slowest worker",
      unit: "s",
      queries: { p99: "max(orrery_worker_latency_p99_seconds)" },
    },
    { title: "Operations in flight", unit: "short", queries: { "{{worker}}": "orrery_worker_in_flight" } },
    { title: "Faults applied", unit: "short", queries: { "{{fault}}": "orrery_fault_applied" } },
    ...usageSeries.map(panelOf),
  ],
};

const heads = "max by (member) (orrery_chain_head_height)";

/** The dashboard of any network with blocks. The first driver reads these values during a run, so members need no metrics. */
const chainDashboard: Dashboard = {
  uid: "orrery-chain",
  title: "Chain",
  panels: [
    { title: "Head height", unit: "none", isOffset: true, queries: { "{{member}}": heads } },
    {
      title: "Final height",
      unit: "none",
      isOffset: true,
      queries: { "{{member}}": "max by (member) (orrery_chain_final_height)" },
    },
    {
      title: "Blocks behind the highest head",
      unit: "none",
      queries: { "{{member}}": `scalar(max(orrery_chain_head_height)) - ${heads}` },
    },
    {
      title: "Blocks that are not final yet",
      unit: "none",
      queries: { "{{member}}": "max by (member) (orrery_chain_head_height - orrery_chain_final_height)" },
    },
    {
      title: "Block interval, or time since the last block",
      unit: "s",
      queries: { interval: "max(orrery_chain_block_interval_seconds)" },
    },
    {
      title: "Transactions per second",
      unit: "short",
      queries: { included: "sum(rate(orrery_chain_transactions_total[15s]))" },
    },
  ],
};

const prometheusSource = { type: "prometheus", uid: "prometheus" };

const scrapeInterval = `${scrapeIntervalMs / 1000}s`;

/** Marks the periods of the faults in all panels of a dashboard. */
const faultAnnotations = {
  name: "Faults",
  datasource: prometheusSource,
  enable: true,
  iconColor: "red",
  expr: "max by (run, fault, kind) (orrery_fault_active)",
  step: scrapeInterval,
  titleFormat: "{{kind}}",
  textFormat: "fault {{fault}} of run {{run}}",
};

/** One dashboard for each system that defines system-specific series. */
const systemDashboards: Dashboard[] = Object.values(systems)
  .filter(({ series }) => series.length > 0)
  .map(({ system, title, series }) => ({ uid: `orrery-${system}`, title, panels: series.map(panelOf) }));

const fileOf = ({ uid }: Dashboard): string => `dashboards/${uid}.json`;

/** Returns the file of the dashboard that Grafana shows as its home page. */
export const homeDashboardPath = (hasBlocks: boolean): string =>
  `${configPath}/${fileOf(hasBlocks ? chainDashboard : runDashboard)}`;

/**
 * Returns Grafana's provisioning files: the data source, the dashboard provider and each dashboard.
 *
 * @param prometheus The base URL of Prometheus inside the cluster
 */
export function grafanaFiles(prometheus: string): Readonly<Record<string, string>> {
  const all = [runDashboard, chainDashboard, ...systemDashboards];
  const datasource = {
    name: "Prometheus",
    ...prometheusSource,
    url: prometheus,
    isDefault: true,
    access: "proxy",
    // This is the smallest step of a panel. The default of 15 s would hide short faults.
    jsonData: { timeInterval: scrapeInterval },
  };
  const provider = {
    name: "orrery",
    type: "file",
    allowUiUpdates: false,
    options: { path: `${configPath}/dashboards` },
  };
  return {
    "datasources/prometheus.yaml": json({ apiVersion: 1, datasources: [datasource] }),
    "dashboards/provider.yaml": json({ apiVersion: 1, providers: [provider] }),
    ...Object.fromEntries(all.map((dashboard) => [fileOf(dashboard), json(grafanaModel(dashboard))])),
  };
}

/**
 * Returns the dashboard's JSON model, with two panels per row in the given order. Grafana's grid is 24 columns wide.
 */
function grafanaModel({ uid, title, panels }: Dashboard) {
  return {
    uid,
    title,
    schemaVersion: 39,
    time: { from: "now-15m", to: "now" },
    refresh: "5s",
    annotations: { list: [faultAnnotations] },
    panels: panels.map((panel, index) => ({
      id: index + 1,
      type: "timeseries",
      title: panel.title,
      datasource: prometheusSource,
      gridPos: { x: (index % 2) * 12, y: Math.floor(index / 2) * 8, w: 12, h: 8 },
      fieldConfig: { defaults: { unit: panel.unit, ...(!panel.isOffset && { min: 0 }) }, overrides: [] },
      targets: Object.entries(panel.queries).map(([legend, expr], target) => ({
        refId: String.fromCharCode(65 + target),
        expr,
        legendFormat: legend,
      })),
    })),
  };
}

/** JSON is valid YAML, so this function formats both file types. */
const json = (value: unknown): string => `${JSON.stringify(value, null, 2)}\n`;
