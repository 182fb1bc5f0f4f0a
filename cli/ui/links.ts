import { reportFiles } from "../../analysis/report/write-reports.ts";
import { studiesFolder } from "../../analysis/results/run-folders.ts";

/** Addresses of the pages, all below the token. Reports lie as in the folder of results: they have links to each other. */
export function linksBelow(root: string) {
  const part = encodeURIComponent;
  const run = (experiment: string, id: string) => `run=${part(`${experiment}/${id}`)}`;
  const results = (...parts: readonly string[]) => [`${root}/results`, ...parts.map(part)].join("/");
  return {
    script: `${root}/page.js`,
    runs: root,
    compare: `${root}/compare`,
    now: (experiment?: string, id?: string) =>
      `${root}/now${experiment === undefined || id === undefined ? "" : `?${run(experiment, id)}`}`,
    experiments: `${root}/experiment`,
    experiment: (experiment: string, id: string) => `${root}/experiment?${run(experiment, id)}`,
    report: (experiment: string, id: string) => results(experiment, id, reportFiles.html),
    study: (experiment: string, study: string, id: string) =>
      results(experiment, studiesFolder, study, id, "study.html"),
  };
}
export type Links = ReturnType<typeof linksBelow>;
