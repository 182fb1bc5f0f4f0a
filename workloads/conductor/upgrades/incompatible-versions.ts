import { log } from "../../../nodes/shared/log.ts";
import { dataRecordName, incompatibleVersionsKey } from "../../../schema/actions/upgrades.ts";
import type { PlannedUpgrade, RunSpec } from "../../../schema/run/spec.ts";
import type { ConnectorModule } from "../../core/connector.ts";
import type { Kubernetes } from "../kubernetes.ts";

/** Records which member versions can no longer use the stored data, so that they are not deployed on it again. */
export class IncompatibleVersions {
  readonly #spec: RunSpec;
  readonly #kubernetes: Pick<Kubernetes, "configMapValue" | "changeConfigMap">;
  readonly #queryFormat: ConnectorModule["dataFormat"];

  constructor(
    spec: RunSpec,
    kubernetes: Pick<Kubernetes, "configMapValue" | "changeConfigMap">,
    queryFormat: ConnectorModule["dataFormat"],
  ) {
    this.#spec = spec;
    this.#kubernetes = kubernetes;
    this.#queryFormat = queryFormat;
  }

  /** Returns the format version of a member's data, or undefined if it is unknown. */
  async formatOf(pod: string): Promise<number | undefined> {
    const endpoint = this.#spec.endpoints.find((one) => one.pod === pod);
    return endpoint && (await this.#queryFormat?.(endpoint));
  }

  /**
   * Marks the earlier versions as incompatible if the upgrade is one-way or has raised the data format version.
   *
   * @param formatBefore The format version of the member's data before the upgrade
   */
  async recordUpgrade(upgrade: PlannedUpgrade, pod: string, formatBefore: number | undefined): Promise<void> {
    const { oneWay, version, before } = upgrade;
    const format = await this.formatOf(pod);
    const isNewer = format !== undefined && formatBefore !== undefined && format > formatBefore;
    if (!(oneWay || isNewer) || before.length === 0) return;
    const { namespace } = this.#spec.pods;
    const known = JSON.parse(
      (await this.#kubernetes.configMapValue(namespace, dataRecordName, incompatibleVersionsKey)) ?? "{}",
    );
    const outgrown = { ...known, ...Object.fromEntries(before.map((earlier) => [earlier, version])) };
    await this.#kubernetes.changeConfigMap(namespace, dataRecordName, {
      [incompatibleVersionsKey]: JSON.stringify(outgrown),
    });
    log("info", "earlier versions can no longer use the data", { version, before });
  }
}
