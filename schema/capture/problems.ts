import { requestClientOf, requestReferenceProblems } from "../actions/request-problems.ts";
import { collectFindings, type ValidationFinding } from "../advice/fixes.ts";
import type { Experiment } from "../experiment.ts";
import { podShell } from "../run/spec.ts";
import { whyNotSavable } from "../saved/problems.ts";
import type { AnySystem } from "../systems/index.ts";
import { goroutinesItem } from "./plan.ts";

/** Returns a problem for each item of `capture` that could never be saved. A failed run would show it too late. */
export function captureProblems(
  { capture, network }: Pick<Experiment, "capture" | "network">,
  system: AnySystem,
): ValidationFinding[] {
  if (capture === undefined) return [];
  const client = requestClientOf(network, system);
  const own = system.containers?.(network);
  const containers = own && [...own, podShell.container];
  const items = (["requests", "commands", "paths"] as const).flatMap((kind) =>
    Object.keys(capture[kind]).map((name) => ({ name, path: `capture.${kind}.${name}` })),
  );
  const rule = capture.volumes === true ? whyNotSavable(network) : undefined;
  return [
    ...collectFindings(rule !== undefined && { path: "capture.volumes", rule, fix: { "capture.volumes": null } }),
    ...Object.entries(capture.requests).flatMap(([name, request]) =>
      requestReferenceProblems(request, `capture.requests.${name}`, Object.keys(client.ports), client),
    ),
    ...Object.entries(capture.commands).flatMap(([name, { container }]) => {
      if (container === undefined || containers === undefined || containers.includes(container)) return [];
      const path = `capture.commands.${name}.container`;
      const fix = containers.map((known) => ({ [path]: known }));
      return { path, rule: `the members have no container named "${container}".`, fix };
    }),
    ...items.flatMap(({ name, path }) => {
      const first = name === goroutinesItem ? "capture.goroutines" : items.find((item) => item.name === name)?.path;
      return collectFindings(
        first !== path && { path, rule: `${first} is saved under the same name.`, fix: "Rename it." },
      );
    }),
  ];
}
