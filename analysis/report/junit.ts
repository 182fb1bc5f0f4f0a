import type { Summary } from "../../schema/summary.ts";
import { formatBounds, formatMetric } from "./format.ts";
import { type Html, html, nothing } from "./html.ts";

/** A test case; `message` is its head where it did not pass. */
interface Case {
  readonly name: string;
  readonly outcome: "passed" | "failed" | "skipped";
  readonly message?: string;
  readonly text: string;
}

/**
 * A summary as JUnit XML, as GitLab, Jenkins and GitHub actions read it: validity checks and objectives are suites of
 * test cases. In an invalid run the objectives are skipped, since they decide nothing, and the checks that failed are
 * the failures; a reason that no check of the list stands for is a case of its own.
 */
export function renderJunit(summary: Summary): string {
  const { experiment, run, verdict, system, target, started, phases } = summary;
  const suites = { validity: validityCases(summary), objectives: objectiveCases(summary) };
  const time = phases === null ? 0 : (phases.warmup_ms + phases.measure_ms) / 1000;
  const when = started === null ? nothing : html` timestamp="${started.slice(0, 19)}"`;
  const properties = Object.entries({ run, verdict, system, target }).map(
    ([name, value]) => html`<property name="${name}" value="${value}"/>\n`,
  );
  const parts = Object.entries(suites).map(([title, cases]) => {
    const name = `${experiment} ${title}`;
    return html`<testsuite name="${name}"${countsOf(cases)} time="${time}"${when}>
<properties>
${properties}</properties>
${cases.map((one) => html`<testcase name="${one.name}" classname="${name}" time="0">${resultOf(one)}</testcase>\n`)}</testsuite>
`;
  });
  return html`<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="orrery ${experiment} ${run}"${countsOf(Object.values(suites).flat())} time="${time}">
${parts}</testsuites>
`.text;
}

function countsOf(cases: readonly Case[]): Html {
  const count = (wanted: Case["outcome"]): number => cases.filter(({ outcome }) => outcome === wanted).length;
  return html` tests="${cases.length}" failures="${count("failed")}" errors="0" skipped="${count("skipped")}"`;
}

const resultOf = ({ outcome, message = "", text }: Case): Html =>
  ({
    passed: html`<system-out>${text}</system-out>`,
    failed: html`<failure message="${message}" type="orrery">${text}</failure>`,
    skipped: html`<skipped message="${text}"/>`,
  })[outcome];

function validityCases({ checks, reasons }: Summary): Case[] {
  const known = checks.map(({ check }) => check);
  const others = [...new Set(reasons.map(({ check }) => check))].filter((check) => !known.includes(check));
  const failure = (name: string, check: string, otherwise = ""): Case => {
    const own = reasons.filter((reason) => reason.check === check);
    const text = own.map((reason) => `${reason.text}\n${reason.fix}`).join("\n\n") || otherwise;
    return { name, outcome: "failed", message: own[0]?.text ?? otherwise, text };
  };
  return [
    ...checks.map(({ check, title, outcome, text }): Case => {
      const name = `${check}: ${title}`;
      return outcome === "failed"
        ? failure(name, check, text)
        : { name, outcome: outcome === "skipped" ? "skipped" : "passed", text };
    }),
    ...others.map((check) => failure(check, check)),
  ];
}

const objectiveCases = ({ objectives, valid }: Summary): Case[] =>
  objectives.map((objective) => {
    const { metric, kind, value, met, reason = "missed" } = objective;
    const name = `${metric} ${formatBounds(objective)}`;
    if (!valid) return { name, outcome: "skipped", text: "The run is invalid, so this result does not count." };
    const measured = `measured ${value === null ? "no value" : formatMetric(kind, value)}`;
    return met
      ? { name, outcome: "passed", text: measured }
      : { name, outcome: "failed", message: measured, text: reason };
  });
