import { hasInitialData, savedNetworkOf } from "../../../schema/saved/layout.ts";
import type { Proposal } from "./proposal.ts";

/** @throws InputError if the data that a new network starts from cannot be used */
export async function requireInitialData({ plan, kept, fillsVolumes, reporter, signals }: Proposal): Promise<void> {
  const { network } = plan.experiment;
  if (kept !== undefined || fillsVolumes || !hasInitialData(network)) return;
  const { verifyInitialData } = await import("../../../stacks/restore/verify.ts"); // It loads slowly.
  await verifyInitialData(network, { report: reporter.info, signal: signals.command });
  const manifest = savedNetworkOf(network)?.manifest;
  if (manifest === undefined) return;
  const { finalHeight } = manifest.sample;
  const height = finalHeight === undefined ? "" : `, at height ${finalHeight}`;
  const stop = manifest.isClean ? "" : ", without a clean stop";
  const setup = manifest.genesis.hasSetup ? "; setup does not run again" : "";
  reporter.info(
    `starting from ${manifest.names.at(-1)} as it was saved at ${manifest.savedAt}${height}${stop}${setup}`,
  );
}
