import type { PropertyResult, Summary } from "../../schema/results/summary.ts";
import { isFailingProperty } from "../verdict.ts";
import { conclusion } from "./conclusion.ts";
import { damageSentences, damageTitle, numbered } from "./damage-text.ts";
import { formatBounds, upperFirst } from "./format.ts";
import { emptyHtml, type Html, html } from "./html/markup.ts";
import { distinctObjectives, measuredValue, whyAllowed } from "./requirements.ts";
import { terminalTable } from "./terminal.ts";

/** A JUnit test case. `message` is the one-line summary of a failure. */
interface JunitCase {
  readonly name: string;
  readonly outcome: "passed" | "failed" | "skipped";
  readonly message?: string;
  readonly text: string;
}

export interface JunitSuite {
  readonly name: string;
  readonly cases: readonly JunitCase[];
  readonly seconds: number;
  readonly started: string | null;
  readonly properties: Readonly<Record<string, string>>;
}

/**
 * Renders a summary as JUnit XML for GitLab, Jenkins and GitHub Actions. Validity checks, objectives and properties are
 * separate suites. In an invalid run, the objectives and the properties that held are skipped, because they do not
 * count. A reason that belongs to no listed check gets a separate test case.
 */
export const renderJunit = (summary: Summary): string =>
  renderSuites(`orrery ${summary.experiment} ${summary.run}`, junitSuites(summary), loadSeconds(summary));

export const loadSeconds = ({ phases }: Summary): number =>
  phases === null ? 0 : (phases.warmup_ms + phases.measure_ms) / 1000;

export function junitSuites(summary: Summary): JunitSuite[] {
  const { experiment, run, verdict, system, target, started } = summary;
  const suites = {
    validity: validityCases(summary),
    objectives: objectiveCases(summary),
    ...(summary.properties && { properties: summary.properties.map((property) => propertyCase(property, summary)) }),
  };
  return Object.entries(suites).map(([title, cases]) => ({
    name: `${experiment} ${title}`,
    cases: cases.map((one) => withDamage(one, summary)),
    seconds: loadSeconds(summary),
    started,
    properties: { conclusion: upperFirst(conclusion(summary)), run, verdict, system, target },
  }));
}

/** Starts the text of a failure with the run's damage, because CI systems show each failed case by itself. */
function withDamage(testCase: JunitCase, summary: Summary): JunitCase {
  const items = numbered(damageSentences(summary));
  if (testCase.outcome !== "failed" || items.length === 0) return testCase;
  return { ...testCase, text: [`${damageTitle}:`, ...items, "", testCase.text].join("\n") };
}

/** Renders suites as one JUnit document. */
export function renderSuites(name: string, suites: readonly JunitSuite[], seconds: number): string {
  return html`<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="${name}"${countsOf(suites.flatMap(({ cases }) => cases))} time="${seconds}">
${suites.map(renderSuite)}</testsuites>
`.text;
}

function renderSuite({ name, cases, seconds, started, properties }: JunitSuite): Html {
  const when = started === null ? emptyHtml : html` timestamp="${started.slice(0, 19)}"`;
  return html`<testsuite name="${name}"${countsOf(cases)} time="${seconds}"${when}>
<properties>
${Object.entries(properties).map(([key, value]) => html`<property name="${key}" value="${value}"/>\n`)}</properties>
${cases.map((one) => html`<testcase name="${one.name}" classname="${name}" time="0">${resultOf(one)}</testcase>\n`)}</testsuite>
`;
}

function countsOf(cases: readonly JunitCase[]): Html {
  const count = (wanted: JunitCase["outcome"]): number => cases.filter(({ outcome }) => outcome === wanted).length;
  return html` tests="${cases.length}" failures="${count("failed")}" errors="0" skipped="${count("skipped")}"`;
}

const resultOf = ({ outcome, message = "", text }: JunitCase): Html =>
  ({
    passed: html`<system-out>${text}</system-out>`,
    failed: html`<failure message="${message}" type="orrery">${text}</failure>`,
    skipped: html`<skipped message="${text}"/>`,
  })[outcome];

function validityCases({ checks, reasons }: Summary): JunitCase[] {
  const known = checks.map(({ check }) => check);
  const others = [...new Set(reasons.map(({ check }) => check))].filter((check) => !known.includes(check));
  const failure = (name: string, check: string, otherwise = ""): JunitCase => {
    const own = reasons.filter((reason) => reason.check === check);
    const text = own.map((reason) => `${reason.text}\n${reason.fix}`).join("\n\n") || otherwise;
    return { name, outcome: "failed", message: own[0]?.text ?? otherwise, text };
  };
  return [
    ...checks.map(({ check, title, outcome, text }): JunitCase => {
      const name = `${check}: ${title}`;
      return outcome === "failed"
        ? failure(name, check, text)
        : { name, outcome: outcome === "skipped" ? "skipped" : "passed", text };
    }),
    ...others.map((check) => failure(check, check)),
  ];
}

const invalidRunText = "The run is invalid, so this result does not count.";

const objectiveCases = (summary: Summary): JunitCase[] =>
  distinctObjectives(summary).map((objective) => {
    const { metric, met, reason = "not met" } = objective;
    const name = `${metric} ${formatBounds(objective)}`;
    if (!summary.valid) return { name, outcome: "skipped", text: invalidRunText };
    const value = measuredValue(objective);
    const measured = value === undefined ? `not measured: ${reason}` : `measured ${value}`;
    return met
      ? { name, outcome: "passed", text: measured }
      : { name, outcome: "failed", message: measured, text: reason };
  });

/** Converts a property into a test case. The case passes if an objective allows the violation. */
function propertyCase(property: PropertyResult, summary: Summary): JunitCase {
  const { state, text } = property;
  const name = `${property.name}: ${property.title}`;
  if (state === "not-checked") return { name, outcome: "skipped", text: `not checked: ${text}` };
  if (state === "unknown" || isFailingProperty(property)) {
    return { name, outcome: "failed", message: `${state}: ${text}`, text: `${text}${proofText(property, summary)}` };
  }
  if (!summary.valid) return { name, outcome: "skipped", text: invalidRunText };
  return {
    name,
    outcome: "passed",
    text: `${state === "held" ? "held" : `violated, but ${whyAllowed(property)}`}: ${text}`,
  };
}

function proofText({ name }: PropertyResult, { checkers = [] }: Summary): string {
  const { proof } =
    checkers.flatMap(({ violations }) => violations).find(({ property, allowed }) => property === name && !allowed) ??
    {};
  return proof === undefined
    ? ""
    : `\n\n${proof.caption}\n${terminalTable(proof.heads, proof.rows, (_, text) => text)}`;
}
