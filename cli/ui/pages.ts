import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { Hono } from "hono";
import { streamSSE } from "hono/streaming";
import { renderDocument, type Section } from "../../analysis/report/html/document.ts";
import { type Html, html } from "../../analysis/report/html/markup.ts";
import { reportFiles } from "../../analysis/report/write-reports.ts";
import { studiesFolder } from "../../analysis/results/run-folders.ts";
import { sourceRoot } from "../../toolchain/source-root.ts";
import { captureResponse } from "./captures.ts";
import { compareFolders } from "./compare-page.ts";
import { experimentPage } from "./experiment-page.ts";
import type { Links } from "./links.ts";
import { findActiveRun, LiveFeed } from "./live-feed.ts";
import { partTitles } from "./live-page.ts";
import { RunList } from "./run-list.ts";
import { allRuns, type RunName, requireRun, resultFile, writtenExperiment } from "./run-names.ts";
import { runSections, runsHeader } from "./runs-page.ts";

/** The polling interval for a run in progress. */
const pollIntervalMs = 1_000;

/** Creates the routes of the web UI, all of which are read-only. The caller is responsible for access control. */
export function createRoutes(results: string, links: Links, warn: (text: string) => void, stop: AbortSignal): Hono {
  const app = new Hono();
  const list = new RunList(results, warn);
  const feed = new LiveFeed(results, links);
  let viewers = 0;

  const page = (here: string | null, title: string, header: Html, sections: readonly Section[] = []): string =>
    renderDocument({
      title: `${title}: Orrery`,
      header,
      sections,
      served: {
        script: links.script,
        pages: [
          ["Runs", here === "runs" ? null : links.runs],
          ["Now", here === "now" ? null : links.now()],
        ],
      },
    });

  app.get("/page.js", async (context) => {
    const script = await readFile(join(sourceRoot, "cli/ui/page.js"), "utf8");
    return context.body(script, 200, { "content-type": "text/javascript; charset=utf-8" });
  });

  app.get("/", async (context) => {
    const experiments = await list.experiments();
    return context.html(page("runs", "Runs", runsHeader(experiments, links), runSections(experiments, links)));
  });

  app.get("/now", async (context) => {
    const requested = context.req.query("run");
    const name = requested === undefined ? await findActiveRun(results) : await requireRun(results, requested);
    const { state, ...others } = await feed.parts(name, pollIntervalMs);
    const sections = Object.entries(others).map(([id, content]) => ({
      id,
      title: partTitles[id as keyof typeof others],
      content: html`<div id="${id}-part">${content}</div>`,
    }));
    const events = `${links.now()}/events${requested === undefined ? "" : `?run=${encodeURIComponent(requested)}`}`;
    return context.html(
      page(
        "now",
        "Now",
        html`<p id="phase" class="spoken" role="status"></p><div id="state-part" data-events="${events}">${state}</div>`,
        sections,
      ),
    );
  });

  app.get("/now/events", async (context) => {
    const requested = context.req.query("run");
    let name: RunName | undefined = requested === undefined ? undefined : await requireRun(results, requested);
    return streamSSE(context, async (stream) => {
      const sent = new Map<string, string>();
      viewers += 1;
      try {
        while (!stream.aborted && !stop.aborted) {
          // The last run stays on the page until another run starts.
          if (requested === undefined) name = (await findActiveRun(results)) ?? name;
          for (const [id, { text }] of Object.entries<Html>(await feed.parts(name, pollIntervalMs * 0.9))) {
            if (sent.get(id) === text) continue;
            sent.set(id, text);
            await stream.writeSSE({ event: "part", data: JSON.stringify({ id: `${id}-part`, text }) });
          }
          await stream.sleep(pollIntervalMs);
        }
      } finally {
        viewers -= 1;
        if (viewers === 0) await feed.release();
      }
    });
  });

  app.get("/compare", async (context) => {
    const names = [...new Set(context.req.queries("run") ?? [])].sort((a, b) => (idOf(a) < idOf(b) ? -1 : 1));
    if (names.length < 2) {
      const header = html`<h1>Nothing to compare</h1><p class="lead">Select at least two <a href="${links.runs}">runs</a>.</p>`;
      return context.html(page(null, "Compare", header));
    }
    const runs = await Promise.all(
      names.map(async (name) => {
        const { experiment, run } = await requireRun(results, name);
        return { name, folder: join(results, experiment, run) };
      }),
    );
    const { header, sections } = await compareFolders(runs, context.req.queries("baseline") ?? [], links);
    return context.html(page(null, "Compare", header, sections));
  });

  app.get("/experiment", async (context) => {
    const own = await writtenExperiment(results, context.req.query("run") ?? "");
    const others = (await allRuns(results)).filter((name) => name !== own.name);
    const isEarlier = (name: string): boolean => name < own.name && name.split("/")[0] === own.name.split("/")[0];
    const other = context.req.query("with") ?? others.find(isEarlier);
    const compared = other === undefined ? undefined : await writtenExperiment(results, other);
    return context.html(page(null, own.name, experimentPage(own, compared, others, links.experiments)));
  });

  app.get(`/results/:experiment/:run/${reportFiles.html}`, async (context) => {
    const { experiment, run } = context.req.param();
    return context.html(await resultFile(results, [experiment, run, reportFiles.html]));
  });
  app.get("/results/:experiment/:run/captures/:path{.+}", async (context) => {
    const { experiment, run, path } = context.req.param();
    await requireRun(results, `${experiment}/${run}`);
    return await captureResponse(join(results, experiment, run), `captures/${path}`);
  });
  app.get(`/results/:experiment/${studiesFolder}/:study/:id/study.html`, async (context) => {
    const { experiment, study, id } = context.req.param();
    return context.html(await resultFile(results, [experiment, studiesFolder, study, id, "study.html"]));
  });
  return app;
}

const idOf = (name: string): string => name.split("/").at(-1) ?? "";
