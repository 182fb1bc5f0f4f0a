import { namespaceOf } from "../../../components/names.ts";
import type { Experiment } from "../../../schema/experiment.ts";
import { conformancePath, conformanceReplySchema, conformanceTokenName } from "../../../schema/run/conformance-api.ts";
import { kubeConfigOf } from "../../../targets/kube-client.ts";
import { conductorPoster, planIdleRun } from "../../network/conductor-commands.ts";
import { redactionOf } from "../../redaction/redacted-session.ts";
import type { ReadyStack } from "../request.ts";

/** Each rule of a chain may wait half a minute for a block. */
const timeoutMs = 600_000;

/** Checks the conformance rules of a deployed custom network in its conductor's pod. */
export async function checkConformance(experiment: Experiment, { stack, target }: ReadyStack, signal: AbortSignal) {
  const place = { config: kubeConfigOf(target.connection), namespace: namespaceOf(experiment.name), experiment };
  const post = await conductorPoster(place, stack, { tokenName: conformanceTokenName, timeoutMs, signal });
  const reply = await post(conformancePath, await planIdleRun(place, stack, "conformance"));
  return await redactionOf(place).redact(conformanceReplySchema.parse(reply));
}
