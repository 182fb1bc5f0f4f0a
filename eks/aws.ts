import { z } from "zod";
import { EnvironmentError } from "../schema/errors.ts";
import { type ExecResult, exec, missingProgramHandler, tail, tryParseJson } from "../toolchain/exec.ts";
import { clusterTag } from "./settings.ts";

const awsCliInstallUrl = "https://docs.aws.amazon.com/cli/latest/userguide/getting-started-install.html";

/**
 * Runs the AWS CLI. An EKS kubeconfig already requires the CLI for tokens, so it is used for all other AWS calls too.
 */
const runAws = async (args: readonly string[], signal?: AbortSignal): Promise<ExecResult> =>
  await exec("aws", args, { signal, timeoutMs: 60_000 }).catch(
    missingProgramHandler("aws is not on PATH.", `Install it: ${awsCliInstallUrl}`),
  );

/**
 * Returns the identity of the current AWS credentials.
 *
 * @param region Selects the partition, such as GovCloud. Without it, the AWS CLI uses its own default.
 * @returns the account ID and the ARN of the user or role
 * @throws EnvironmentError if the credentials are missing or expired
 */
export async function callerIdentity(
  region: string | undefined,
  signal?: AbortSignal,
): Promise<{ readonly account: string; readonly arn: string }> {
  const args = [
    "sts",
    "get-caller-identity",
    ...(region === undefined ? [] : ["--region", region]),
    "--output",
    "json",
  ];
  const result = await runAws(args, signal);
  if (result.code !== 0) throw credentialsError(args, result);
  const { Account, Arn } = parseAwsOutput(z.object({ Account: z.string(), Arn: z.string() }), result, args);
  return { account: Account, arn: Arn };
}

/**
 * Returns the cluster's status (such as `ACTIVE` or `CREATING`) and version, or undefined if the cluster does not
 * exist.
 */
export async function clusterStatus(
  name: string,
  region: string,
  signal?: AbortSignal,
): Promise<{ readonly status: string; readonly version: string } | undefined> {
  const args = ["eks", "describe-cluster", "--name", name, "--region", region, "--output", "json"];
  const result = await runAws(args, signal);
  if (result.code !== 0 && result.stderr.includes("ResourceNotFoundException")) return undefined;
  if (result.code !== 0) throw awsCommandError(args, result);
  return parseAwsOutput(z.object({ cluster: z.object({ status: z.string(), version: z.string() }) }), result, args)
    .cluster;
}

/** Returns an account quota in a region. The quota is identified by the codes that `aws service-quotas` uses. */
export async function serviceQuota(
  quota: { readonly service: string; readonly code: string },
  region: string,
): Promise<number> {
  const what = ["--service-code", quota.service, "--quota-code", quota.code];
  const args = ["service-quotas", "get-service-quota", ...what, "--region", region, "--output", "json"];
  const result = await runAwsOrThrow(args);
  return parseAwsOutput(z.object({ Quota: z.object({ Value: z.number() }) }), result, args).Quota.Value;
}

/** Runs a command of the AWS CLI, and returns the strings that a JMESPath query selects from its response. */
export async function queryAws(region: string, command: readonly string[], query: string): Promise<string[]> {
  const args = [...command.toSpliced(2, 0, "--region", region), "--query", query, "--output", "json"];
  return parseAwsOutput(z.array(z.string()), await runAwsOrThrow(args), args);
}

/**
 * Checks that a cluster has no experiment volumes left. After the cluster is deleted, such volumes would be orphaned
 * and still cost money.
 *
 * @throws EnvironmentError listing the remaining volumes
 */
export async function requireNoVolumes(cluster: string, region: string): Promise<void> {
  const filters = [`Name=tag:${clusterTag},Values=${cluster}`, "Name=tag:ebs.csi.aws.com/cluster,Values=true"];
  const volumes = await queryAws(region, ["ec2", "describe-volumes", "--filters", ...filters], "Volumes[].VolumeId");
  if (volumes.length === 0) return;
  throw new EnvironmentError(
    `The cluster ${cluster} still has volumes of experiments: ${volumes.join(", ")}.`,
    "Destroy those experiments first: npx orrery destroy <experiment> --target eks",
  );
}

/** Writes the cluster's context to a kubeconfig file, and creates the file if necessary. */
export async function updateKubeconfig(
  target: { readonly cluster: string; readonly region: string; readonly context: string; readonly kubeconfig: string },
  signal?: AbortSignal,
): Promise<void> {
  const { cluster, region, context, kubeconfig } = target;
  const place = ["--name", cluster, "--region", region, "--alias", context, "--kubeconfig", kubeconfig];
  await runAwsOrThrow(["eks", "update-kubeconfig", ...place], signal);
}

async function runAwsOrThrow(args: readonly string[], signal?: AbortSignal): Promise<ExecResult> {
  const result = await runAws(args, signal);
  if (result.code !== 0) throw awsCommandError(args, result);
  return result;
}

const credentialsHint =
  "aws configure sso && aws sso login, or AWS_PROFILE, or AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY";

function credentialsError(args: readonly string[], result: ExecResult): EnvironmentError {
  const text = result.stderr;
  if (/ExpiredToken|expired/i.test(text)) {
    return new EnvironmentError(
      "The AWS credentials have expired.",
      "Renew them with aws sso login or your usual method.",
    );
  }
  if (/Unable to locate credentials|NoCredentials/i.test(text)) {
    return new EnvironmentError("There are no AWS credentials.", `Provide credentials: ${credentialsHint}.`);
  }
  if (text.includes("Error loading SSO Token")) {
    return new EnvironmentError("No AWS login was found on this machine.", "Log in: aws sso login");
  }
  if (/InvalidClientTokenId|SignatureDoesNotMatch|AuthFailure/.test(text)) {
    return new EnvironmentError(
      `AWS rejected the credentials: ${tail(result, 1)}`,
      `Provide valid credentials: ${credentialsHint}.`,
    );
  }
  return awsCommandError(args, result);
}

function awsCommandError(args: readonly string[], result: ExecResult): EnvironmentError {
  const isUnreachable = result.stderr.includes("Could not connect to the endpoint URL");
  return new EnvironmentError(
    `aws ${args.join(" ")} exited with ${result.code}: ${tail(result, 2)}`,
    isUnreachable
      ? "Check that the region exists, and that this machine can reach AWS."
      : "Check network access and the permissions of these credentials.",
  );
}

function parseAwsOutput<Schema extends z.ZodType>(
  schema: Schema,
  result: ExecResult,
  args: readonly string[],
): z.output<Schema> {
  const parsed = schema.safeParse(tryParseJson(result.stdout));
  if (parsed.success) return parsed.data;
  throw new EnvironmentError(
    `aws ${args.slice(0, 2).join(" ")} returned unexpected output: ${result.stdout.trim().slice(0, 200) || "nothing"}.`,
    "Use version 2 of the AWS command line.",
    { cause: parsed.error },
  );
}
