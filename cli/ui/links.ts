import { reportFiles } from "../../analysis/report/write-reports.ts";
import { studiesFolder } from "../../analysis/results/run-folders.ts";

/**
 * Returns the URLs of the UI's pages under `root`, which contains the access token. Report URLs mirror the results
 * folder, because reports link to each other.
 */
export function createLinks(root: string) {
  const encode = encodeURIComponent;
  const run = (experiment: string, id: string) => `run=${encode(`${experiment}/${id}`)}`;
  const results = (...parts: readonly string[]) => [`${root}/results`, ...parts.map(encode)].join("/");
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
export type Links = ReturnType<typeof createLinks>;
