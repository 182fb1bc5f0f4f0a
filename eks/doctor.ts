import type { TargetSettings } from "../targets/module.ts";
import { runCheck } from "../targets/run-check.ts";
import { type Check, doctor } from "../toolchain/doctor.ts";
import { OrreryHome } from "../toolchain/home.ts";
import { callerIdentity, serviceQuota } from "./aws.ts";
import { clusterState } from "./cluster-state.ts";
import { eksLocationOf } from "./location.ts";

/** Checks this machine, the AWS credentials and the cluster status. */
export async function eksPreflight(settings: TargetSettings): Promise<readonly Check[]> {
  const machine = await doctor(OrreryHome.fromEnvironment(), { target: "context" });
  const identify = async () => (await callerIdentity(settings.options.region)).arn;
  const credentials = await runCheck("credentials", "valid AWS credentials", identify);
  const { cluster: name, region } = eksLocationOf(settings);
  if (credentials.status === "fail" || region === "") return [...machine, credentials];
  let isAbsent = false;
  const cluster = await runCheck("cluster", "an EKS cluster that is ACTIVE or UPDATING", async () => {
    const state = await clusterState(name, region);
    isAbsent = state.kind === "absent";
    const found = `${name} in ${region} ${state.text}`;
    return state.kind === "usable" ? found : { found, fix: state.fix };
  });
  return [...machine, credentials, cluster, ...(isAbsent ? await quotaChecks(region) : [])];
}

/**
 * The regional quotas that a cluster with default settings needs. The codes are from the Amazon EC2 and VPC service
 * quotas in the AWS General Reference. Current usage is not taken into account.
 */
const quotas = [
  { name: "vCPUs", service: "ec2", code: "L-1216C47A", needed: 12, of: "running On-Demand Standard instances" },
  { name: "elastic IPs", service: "ec2", code: "L-0263D0A3", needed: 1, of: "EC2-VPC Elastic IPs" },
  { name: "VPCs", service: "vpc", code: "L-F678F1CE", needed: 1, of: "VPCs per region" },
] as const;

/** Checks that the account's quotas allow a new cluster. A quota that cannot be read causes only a warning. */
async function quotaChecks(region: string): Promise<Check[]> {
  return await Promise.all(
    quotas.map(async (quota) => {
      const needed = `${quota.needed}, less what is in use (${quota.of})`;
      let isRead = false;
      const checked = await runCheck(`quota of ${quota.name}`, needed, async () => {
        const value = await serviceQuota(quota, region);
        isRead = true;
        const fix = `aws service-quotas request-service-quota-increase --service-code ${quota.service} --quota-code ${quota.code} --desired-value <number> --region ${region}`;
        return value >= quota.needed ? `${value} in ${region}` : { found: `${value} in ${region}`, fix };
      });
      return isRead || checked.status === "ok" ? checked : { ...checked, status: "warn" };
    }),
  );
}
