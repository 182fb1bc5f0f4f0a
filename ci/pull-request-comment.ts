import { Octokit } from "@octokit/rest";
import { z } from "zod";
import { EnvironmentError, InputError } from "../schema/errors.ts";
import type { Preview } from "../schema/results/preview.ts";
import { previewMarkdown } from "./markdown.ts";

/**
 * The event that triggers the trusted job: a pull request's workflow has completed. These are the fields of GitHub's
 * `workflow_run` webhook payload that Orrery reads.
 */
const workflowRunSchema = z.object({
  action: z.literal("completed"),
  repository: z.object({ name: z.string(), owner: z.object({ login: z.string() }) }),
  workflow_run: z.object({
    name: z.string(),
    event: z.literal("pull_request"),
    head_sha: z.string().regex(/^[0-9a-f]{40}$/),
    head_branch: z.string(),
    head_repository: z.object({ owner: z.object({ login: z.string() }) }),
  }),
});

/** Address and credentials of GitHub's API. */
export interface GitHubAccess {
  readonly token: string;
  /** The API URL: `https://api.github.com`, or that of a self-hosted server. */
  readonly api: string;
  /** The login that Orrery posts its comments as, e.g. `github-actions[bot]`. */
  readonly author: string;
}

export interface CommentOutcome {
  readonly action: "created" | "updated" | "none";
  /** The number of the pull request. Absent if none was found. */
  readonly pullRequest?: number;
  /** The reason why no comment was written. */
  readonly reason?: string;
}

/** Returns the hidden first line of a workflow's comment, which later runs use to find the comment. */
const markerOf = (workflow: string): string => `<!-- orrery-preview ${workflow.replaceAll(/[^\w ]/g, "")} -->`;

/**
 * Posts a preview on its pull request. Each workflow has one comment, which later runs update.
 *
 * The preview is untrusted, because it was produced by a job that ran the pull request's code. The pull request is
 * therefore looked up by the event's branch and commit, and only a comment by `access.author` is updated.
 *
 * @param event The payload of the `workflow_run` event
 * @throws InputError for any other event or a preview of another commit; EnvironmentError if GitHub rejects a request
 */
export async function postPreview(event: unknown, preview: Preview, access: GitHubAccess): Promise<CommentOutcome> {
  const { repository, workflow_run: origin } = parseEvent(event);
  if (preview.head !== origin.head_sha) {
    throw new InputError([
      {
        path: "head",
        rule: `the preview is for commit ${preview.head}, but the event is for ${origin.head_sha}.`,
        fix: "Check out the pull request's own head commit in the job that creates the preview.",
      },
    ]);
  }
  // Failures are thrown, so Octokit does not need to log them.
  const silent = { debug() {}, info() {}, warn() {}, error() {} };
  const octokit = new Octokit({ auth: access.token, baseUrl: access.api, log: silent });
  const repo = { owner: repository.owner.login, repo: repository.name };
  const head = `${origin.head_repository.owner.login}:${origin.head_branch}`;
  return await withGitHubErrors(async () => {
    const { data: open } = await octokit.rest.pulls.list({ ...repo, head, state: "open" });
    const pull = open.find((candidate) => candidate.head.sha === origin.head_sha);
    if (pull === undefined) {
      return { action: "none", reason: `no open pull request from ${head} is at ${origin.head_sha}` };
    }
    const issue = { ...repo, issue_number: pull.number };
    const comments = await octokit.paginate(octokit.rest.issues.listComments, { ...issue, per_page: 100 });
    const marker = markerOf(origin.name);
    const ours = comments.find(
      (comment) => comment.user?.login === access.author && comment.body?.startsWith(marker) === true,
    );
    const body = `${marker}\n\n${previewMarkdown(preview)}`;
    if (ours !== undefined) {
      await octokit.rest.issues.updateComment({ ...repo, comment_id: ours.id, body });
      return { action: "updated", pullRequest: pull.number };
    }
    if (preview.stacks.length === 0 && preview.images.length === 0) {
      return { action: "none", pullRequest: pull.number, reason: "nothing changes" };
    }
    await octokit.rest.issues.createComment({ ...issue, body });
    return { action: "created", pullRequest: pull.number };
  });
}

function parseEvent(event: unknown): z.output<typeof workflowRunSchema> {
  const parsed = workflowRunSchema.safeParse(event);
  if (!parsed.success) {
    throw new InputError(
      parsed.error.issues.map((issue) => ({
        path: issue.path.join("."),
        rule: `not the event of a completed pull request workflow: ${issue.message}`,
        fix: "Run this in a job that `workflow_run` starts, with its GITHUB_EVENT_PATH.",
      })),
    );
  }
  return parsed.data;
}

async function withGitHubErrors<Result>(action: () => Promise<Result>): Promise<Result> {
  try {
    return await action();
  } catch (error) {
    if (error instanceof Error && "status" in error) {
      throw new EnvironmentError(
        `GitHub returned ${String(error.status)}: ${error.message}`,
        "The job needs `permissions: pull-requests: write` and its own GITHUB_TOKEN.",
        { cause: error },
      );
    }
    throw error;
  }
}
