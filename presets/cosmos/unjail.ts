import { setTimeout as sleep } from "node:timers/promises";
import { MsgUnjail } from "cosmjs-types/cosmos/slashing/v1beta1/tx";
import { log } from "../../nodes/shared/log.ts";
import { messageOf } from "../../schema/errors.ts";
import { isExempt } from "../../schema/network/validators.ts";
import { deadlineIn } from "../../workloads/core/deadline.ts";
import type { MemberCall } from "../../workloads/core/whole-answers.ts";
import type { Chain, Operator } from "./chain.ts";
import { pack } from "./messages.ts";
import { CosmosNode } from "./node.ts";
import { queriesOf } from "./queries.ts";
import { submit } from "./sender.ts";

const intervalMs = 2_000;
const sendLimitMs = 20_000;
const maxLagBlocks = 2;

/**
 * Acts as a member's operator: unjails its validator once its node has caught up. The message fails until the jail time
 * has passed. The property `participation` reports a validator that stays jailed.
 */
export async function keepUnjailed(chain: Chain, call: MemberCall, { member, account }: Operator, over: AbortSignal) {
  const node = new CosmosNode(call, member);
  const validatorAddr = account.validatorAddress;
  let lastProblem: string | undefined;
  const unjailIfDue = async (): Promise<string | undefined> => {
    const { validator } = await queriesOf(node).staking.Validator({ validatorAddr });
    if (!validator.jailed) return undefined;
    const { height, isCatchingUp } = await node.status();
    if (isCatchingUp || height < chain.feed.height - maxLagBlocks) return "its node is behind";
    const content = { messages: [pack(MsgUnjail, { validatorAddr })] };
    const { outcome } = await submit(chain, account, content, deadlineIn(sendLimitMs, over));
    if (outcome.ok) log("info", "a validator was unjailed", { pod: member.pod });
    return outcome.message;
  };
  for (; !over.aborted && !isExempt(member); await sleep(intervalMs, undefined, { ref: false })) {
    const problem = await unjailIfDue().catch(messageOf);
    if (problem !== undefined && problem !== lastProblem)
      log("info", "a validator cannot be checked or unjailed now", { pod: member.pod, problem });
    lastProblem = problem;
  }
}
