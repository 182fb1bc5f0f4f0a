import { SuggestedValue, type ValidationFinding } from "../advice/fixes.ts";
import { yamlText } from "../advice/format-fix.ts";
import { restartLoopWarnings } from "../logs/restart-loops.ts";
import { type PodSection, podLanguage } from "./custom-pods.ts";

type Program = Pick<PodSection, "command" | "args" | "env" | "files">;

/** A command word, argument or environment value that is passed to a program. */
interface ProgramText {
  readonly path: string;
  readonly text: string;
  /** True if a shell may interpret the text and expand its variables. */
  readonly isScript: boolean;
}

/**
 * Matches Go or Jinja template syntax, such as `{{ GetInterfaceIP "eth0" }}`, but not `{{a: 1}}`, `{{ a = 1 }}` or
 * `{{ echo a; }}`.
 */
const foreignTemplate = /(?<![{$])\{\{(?!\s*\w+\s*(?::|=)(?!=))(-?\s*[.$(A-Za-z][^{};]*)\}\}(?!\})/g;
const placeholderNames = podLanguage.names.join("|");
/** Matches an Orrery placeholder that is written like a shell variable, such as `${name}`. */
const dollarPlaceholder = new RegExp(`(?<!\\$)\\$\\{((?:${placeholderNames})\\b[^{}]*)\\}`, "g");
/** Matches a variable that a shell or Docker Compose would expand. */
const variable = /(?<!\$)\$(?:\{(\w+)[^}]*\}|([A-Z][A-Z0-9_]+))/;
/** Matches `$$` at the end of a word, which is the process ID in a shell. */
const processId = /(?<!\$)\$\$(?![\w${(])/g;

/**
 * Returns warnings about pod commands, arguments and variables that the program would probably not receive as intended.
 */
export function programTextWarnings(section: string, pod: Program): ValidationFinding[] {
  const empty = Object.entries(pod.env).flatMap(([name, value]) =>
    value === null ? [unsetVariableWarning(section, name)] : [],
  );
  return [...empty, ...textsOf(section, pod).flatMap(warningsFor), ...restartLoopWarnings(scriptsOf(section, pod))];
}

/** Returns the command line and the shell scripts of a pod. */
function scriptsOf(section: string, { command, args = [], files }: Program) {
  const scripts = Object.entries(files).flatMap(([name, text]) =>
    typeof text === "string" && (name.endsWith(".sh") || /^#!.*sh\b/.test(text))
      ? { path: `${section}.files.${name}`, segments: [...section.split("."), "files", name], text }
      : [],
  );
  const path = `${section}.${command === undefined ? "args" : "command"}`;
  return [{ path, text: [...(command ?? []), ...args].join(" ") }, ...scripts];
}

function textsOf(section: string, { command = [], args = [], env }: Program): ProgramText[] {
  const isScript = [...command, ...args].some((word) => /^-\w*c$/.test(word)); // Matches sh -c or bash -ec.
  const words = Object.entries({ command, args }).flatMap(([field, texts]) =>
    texts.map((text, index) => ({ path: `${section}.${field}[${index}]`, text, isScript })),
  );
  const values = Object.entries(env).flatMap(([name, text]) =>
    typeof text === "string" ? [{ path: `${section}.env.${name}`, text, isScript: false }] : [],
  );
  return [...words, ...values];
}

function unsetVariableWarning(section: string, name: string): ValidationFinding {
  const path = `${section}.env.${name}`;
  const fix = [
    { [path]: new SuggestedValue("", '"" for an empty string') },
    `take it from your shell, as docker compose does: --set ${path}="$${name}"`,
  ];
  return { path, rule: "it has no value, so the program does not get this variable.", fix };
}

function warningsFor({ path, text, isScript }: ProgramText): ValidationFinding[] {
  const findings: ValidationFinding[] = [];
  const shown = (value: string, reason: string) => ({
    [path]: new SuggestedValue(value, `${yamlText(value)} ${reason}`),
  });
  const [inBraces] = text.match(foreignTemplate) ?? [];
  if (inBraces !== undefined) {
    const rule = `the program gets ${inBraces.slice(1, -1)}, since {{ and }} stand for single braces.`;
    findings.push({ path, rule, fix: shown(text.replaceAll(foreignTemplate, "{{{{$1}}}}"), "for double ones") });
  }
  const [own] = text.match(dollarPlaceholder) ?? [];
  if (own !== undefined) {
    const fix = [
      shown(text.replaceAll(dollarPlaceholder, "{$1}"), "for that"),
      shown(text.replaceAll(dollarPlaceholder, "$${{$1}}"), "for a variable of the program"),
    ];
    findings.push({ path, rule: `${own} is a placeholder of this experiment.`, fix });
  }
  const escaped = text.replaceAll(processId, "$$$$$$$$");
  if (escaped !== text) {
    const fix = shown(escaped, "for both");
    findings.push({ path, rule: "Kubernetes replaces $$ with $.", fix });
  }
  const [unexpanded, name = ""] =
    variable.exec(text.replaceAll(dollarPlaceholder, ""))?.filter((part) => part !== undefined) ?? [];
  if (unexpanded !== undefined && !isScript) {
    const fix = `Write $(${name}) for a variable from env, or set the value: --set ${path}=<value>. If the program expands it itself, write $${unexpanded}.`;
    findings.push({ path, rule: `the program gets ${unexpanded} literally, because no shell expands this text.`, fix });
  }
  return findings;
}
