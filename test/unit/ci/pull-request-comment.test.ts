import { readFile } from "node:fs/promises";
import type { AddressInfo } from "node:net";
import { type ServerType, serve } from "@hono/node-server";
import { Hono } from "hono";
import { afterEach, beforeEach, expect, test } from "vitest";
import { postPreview } from "../../../ci/pull-request-comment.ts";
import { EnvironmentError, InputError } from "../../../schema/errors.ts";
import type { Preview } from "../../../schema/results/preview.ts";
import { samplePreview } from "../../support/sample-preview.ts";

/** A stub of the GitHub API on a loopback port. It keeps one pull request and its comments in memory. */
class GitHubStub {
  readonly comments: { id: number; body: string; user: { login: string } }[] = [];
  readonly requests: string[] = [];
  pullHead = "1".repeat(40);
  isForbidden = false;
  #server: ServerType | undefined;

  async start(): Promise<string> {
    const app = new Hono();
    app.use(async (context, next) => {
      this.requests.push(`${context.req.method} ${context.req.path}`);
      return this.isForbidden ? context.json({ message: "Resource not accessible by integration" }, 403) : await next();
    });
    app.get("/repos/example/orrery/pulls", (context) =>
      context.json(
        context.req.query("head") === "contributor:bigger-volumes"
          ? [{ number: 7, head: { sha: this.pullHead }, state: "open" }]
          : [],
      ),
    );
    app.get("/repos/example/orrery/issues/7/comments", (context) => context.json(this.comments));
    app.post("/repos/example/orrery/issues/7/comments", async (context) => {
      const { body } = await context.req.json<{ body: string }>();
      this.comments.push({ id: this.comments.length + 1, body, user: { login: "github-actions[bot]" } });
      return context.json({}, 201);
    });
    app.patch("/repos/example/orrery/issues/comments/:id", async (context) => {
      const { body } = await context.req.json<{ body: string }>();
      const comment = this.comments.find(({ id }) => id === Number(context.req.param("id")));
      Object.assign(comment ?? {}, { body });
      return context.json({});
    });
    return await new Promise((resolve) => {
      this.#server = serve({ fetch: app.fetch, hostname: "127.0.0.1", port: 0 }, ({ port }: AddressInfo) =>
        resolve(`http://127.0.0.1:${port}`),
      );
    });
  }

  async stop(): Promise<void> {
    await new Promise((resolve) => this.#server?.close(resolve) ?? resolve(undefined));
  }
}

const payload = async (name: string): Promise<unknown> =>
  JSON.parse(await readFile(new URL(`../../fixtures/github/${name}.json`, import.meta.url), "utf8"));
const marker = "<!-- orrery-preview Preview -->";
let github: GitHubStub;
let access: { token: string; api: string; author: string };

beforeEach(async () => {
  github = new GitHubStub();
  access = { token: "none", api: await github.start(), author: "github-actions[bot]" };
});
afterEach(() => github.stop());

test("posts the preview of a fork's pull request as one comment, and updates that comment with the next preview", async () => {
  const event = await payload("workflow-run-fork");
  expect(await postPreview(event, samplePreview(), access)).toEqual({ action: "created", pullRequest: 7 });
  const [comment] = github.comments;
  expect(comment?.body.startsWith(marker)).toBe(true);
  const later: Preview = { ...samplePreview(), stacks: [] };
  expect(await postPreview(event, later, access)).toEqual({ action: "updated", pullRequest: 7 });
  expect(github.comments).toHaveLength(1);
  expect(github.comments[0]?.body).toContain("No stack changes.");
});

test("posts a separate comment for each workflow", async () => {
  const event = (await payload("workflow-run-fork")) as { workflow_run: object };
  const other = { ...event, workflow_run: { ...event.workflow_run, name: "Preview on the cluster" } };
  for (const one of [event, other, event]) await postPreview(one, samplePreview(), access);
  expect(github.comments).toHaveLength(2);
});

test("does not edit another user's comment that contains the marker", async () => {
  github.comments.push({ id: 1, body: `${marker}\nmine`, user: { login: "contributor" } });
  await postPreview(await payload("workflow-run-fork"), samplePreview(), access);
  expect(github.comments.map(({ user }) => user.login)).toEqual(["contributor", "github-actions[bot]"]);
  expect(github.comments[0]?.body).toContain("mine");
});

test("posts no comment if the pull request has a newer head commit", async () => {
  github.pullHead = "3".repeat(40);
  const outcome = await postPreview(await payload("workflow-run-fork"), samplePreview(), access);
  expect(outcome).toMatchObject({ action: "none", reason: expect.stringContaining("no open pull request") });
  expect(github.comments).toEqual([]);
});

test("does not create a comment for a preview without changes", async () => {
  const emptyPreview: Preview = { ...samplePreview(), stacks: [], images: [] };
  expect(await postPreview(await payload("workflow-run-fork"), emptyPreview, access)).toMatchObject({ action: "none" });
  expect(github.comments).toEqual([]);
});

test("rejects a preview of another commit, or an event without a pull request, before it calls GitHub", async () => {
  const event = await payload("workflow-run-fork");
  await expect(postPreview(event, { ...samplePreview(), head: "9".repeat(40) }, access)).rejects.toThrow(InputError);
  await expect(postPreview(await payload("workflow-run-push"), samplePreview(), access)).rejects.toThrow(InputError);
  expect(github.requests).toEqual([]);
});

test("names the missing permission if GitHub responds with 403", async () => {
  github.isForbidden = true;
  const posting = postPreview(await payload("workflow-run-fork"), samplePreview(), access);
  await expect(posting).rejects.toThrow(EnvironmentError);
  await expect(posting).rejects.toThrow(/403.*\n.*pull-requests: write/);
});
