import { TxMsgData } from "cosmjs-types/cosmos/base/abci/v1beta1/abci";
import { ProposalStatus, VoteOption } from "cosmjs-types/cosmos/gov/v1/gov";
import { MsgSubmitProposal, MsgSubmitProposalResponse, MsgVote } from "cosmjs-types/cosmos/gov/v1/tx";
import { MsgSoftwareUpgrade } from "cosmjs-types/cosmos/upgrade/v1beta1/tx";
import { Plan } from "cosmjs-types/cosmos/upgrade/v1beta1/upgrade";
import type { Any } from "cosmjs-types/google/protobuf/any";
import { type Deadline, deadlineIn } from "../../workloads/core/deadline.ts";
import type { PresetApi } from "../../workloads/core/preset-driver.ts";
import type { UpgradeProposal } from "../../workloads/core/whole-answers.ts";
import type { Account } from "./account.ts";
import { type Chain, openChain, operatorsFix, readOperators } from "./chain.ts";
import { moduleAddress, pack } from "./messages.ts";
import type { ExecutedTransaction } from "./node.ts";
import { sleep } from "./nodes.ts";
import { queriesOf } from "./queries.ts";
import { submit } from "./sender.ts";

const pollMs = 500;
/** A plan must not have a time. Go's zero time is in the year 1, whereas an empty timestamp would mean 1970. */
const unsetTime = { seconds: -62_135_596_800n, nanos: 0 };

/** Proposes an upgrade, lets every member's operator vote for it, and waits for the end of the voting period. */
export async function proposeUpgrade(api: PresetApi, proposal: UpgradeProposal): Promise<string> {
  const { name, height, members, credentials, over } = proposal;
  const ended = new AbortController();
  const deadline = deadlineIn(2 ** 31 - 1, over);
  try {
    const chain = await openChain(api, members, AbortSignal.any([over, ended.signal]));
    const voters = (await readOperators(chain, members, credentials)).map(({ account }) => account);
    const proposalId = await submitProposal(chain, voters[0] as Account, proposal, deadline);
    const vote = ({ address }: Account) =>
      pack(MsgVote, { proposalId, voter: address, option: VoteOption.VOTE_OPTION_YES, metadata: "" });
    await Promise.all(voters.map((voter) => execute(chain, voter, vote(voter), deadline, "a vote")));
    await awaitResult(chain, proposalId, height, deadline);
    return `proposal ${proposalId} passed, and schedules the upgrade ${name} after block ${height}`;
  } finally {
    ended.abort();
  }
}

async function submitProposal(chain: Chain, proposer: Account, { name, height }: UpgradeProposal, deadline: Deadline) {
  const { params } = await chain.nodes.read(deadline, (node) => queriesOf(node).gov.Params({ paramsType: "deposit" }));
  // The height of a plan is the first block of the new version.
  const plan = Plan.fromPartial({ name, height: BigInt(height + 1), time: unsetTime });
  const content = MsgSubmitProposal.fromPartial({
    messages: [pack(MsgSoftwareUpgrade, { authority: moduleAddress(chain.prefix, "gov"), plan })],
    initialDeposit: params?.minDeposit ?? [],
    proposer: proposer.address,
    title: name,
    summary: `Upgrade to ${name}`,
  });
  const { data } = await execute(chain, proposer, pack(MsgSubmitProposal, content), deadline, "the proposal");
  const [response] = TxMsgData.decode(Buffer.from(data, "base64")).msgResponses;
  return MsgSubmitProposalResponse.decode(response?.value ?? new Uint8Array()).proposalId;
}

async function execute(
  chain: Chain,
  signer: Account,
  message: Any,
  deadline: Deadline,
  what: string,
): Promise<ExecutedTransaction> {
  const { outcome, executed } = await submit(chain, signer, { messages: [message] }, deadline);
  if (outcome.ok && executed !== undefined) return executed;
  throw new Error(`${what} for the upgrade failed: ${outcome.message}`);
}

async function awaitResult(
  { nodes, feed }: Chain,
  proposalId: bigint,
  height: number,
  deadline: Deadline,
): Promise<void> {
  for (; ; await sleep(pollMs)) {
    const readAt = feed.height;
    const { proposal } = await nodes.read(deadline, (node) => queriesOf(node, readAt).gov.Proposal({ proposalId }));
    if (proposal?.status === ProposalStatus.PROPOSAL_STATUS_PASSED) return;
    if (proposal?.status === ProposalStatus.PROPOSAL_STATUS_REJECTED)
      throw new Error(`proposal ${proposalId} was rejected. ${operatorsFix}, so that their votes count`);
    if (proposal?.status === ProposalStatus.PROPOSAL_STATUS_FAILED)
      throw new Error(`proposal ${proposalId} passed, but could not be executed: ${proposal.failedReason}`);
    if (readAt > height)
      throw new Error(
        `proposal ${proposalId} was still open after block ${height}. Choose a later block, or shorten the voting period`,
      );
  }
}
