import { type Finding, Sample, yamlText } from "../advice/fixes.ts";
import { restartLoopWarnings } from "../logs/restart-loops.ts";
import { type PodSection, podLanguage } from "./custom-pods.ts";

/** A text that a program gets. */
interface ProgramText {
  readonly path: string;
  readonly text: string;
  /** A shell may read it, and fill in its variables. */
  readonly isScript: boolean;
}

/** `{{ GetInterfaceIP "eth0" }}`, as templates of Go, Jinja and others have it; `{{a: 1}}` and `{{ echo a; }}` are none. */
const template = /(?<![{$])\{\{(?!\s*\w+\s*:(?!=))(-?\s*[.$(A-Za-z][^{};]*)\}\}(?!\})/g;
const ownNames = podLanguage.names.join("|");
/** `${name}`, which a shell would take for a variable of its own. */
const ownValue = new RegExp(`(?<!\\$)\\$\\{((?:${ownNames})\\b[^{}]*)\\}`, "g");
/** A variable that a shell or docker compose would fill in. */
const variable = /(?<!\$)\$(?:\{(\w+)[^}]*\}|([A-Z][A-Z0-9_]+))/;
/** `$$` at the end of a word: the process id in a shell. */
const processId = /(?<!\$)\$\$(?![\w${(])/g;

/** Settings of pods whose programs get another text than probably meant. */
export function textWarnings(section: string, pod: PodSection): Finding[] {
  const empty = Object.entries(pod.env).flatMap(([name, value]) =>
    value === null ? [withoutValue(section, name)] : [],
  );
  return [...empty, ...textsOf(section, pod).flatMap(warningsFor), ...restartLoopWarnings(scriptsOf(section, pod))];
}

/** Returns the command line and the shell scripts of a pod. */
function scriptsOf(section: string, { command, args = [], files }: PodSection) {
  const scripts = Object.entries(files).flatMap(([name, text]) =>
    typeof text === "string" && (name.endsWith(".sh") || /^#!.*sh\b/.test(text))
      ? { path: `${section}.files.${name}`, segments: [...section.split("."), "files", name], text }
      : [],
  );
  const path = `${section}.${command === undefined ? "args" : "command"}`;
  return [{ path, text: [...(command ?? []), ...args].join(" ") }, ...scripts];
}

function textsOf(section: string, { command = [], args = [], env }: PodSection): ProgramText[] {
  const isScript = [...command, ...args].some((word) => /^-\w*c$/.test(word)); // sh -c, bash -ec
  const words = Object.entries({ command, args }).flatMap(([field, texts]) =>
    texts.map((text, index) => ({ path: `${section}.${field}[${index}]`, text, isScript })),
  );
  const values = Object.entries(env).flatMap(([name, text]) =>
    typeof text === "string" ? [{ path: `${section}.env.${name}`, text, isScript: false }] : [],
  );
  return [...words, ...values];
}

function withoutValue(section: string, name: string): Finding {
  const path = `${section}.env.${name}`;
  const fix = [
    { [path]: new Sample("", '"" for an empty string') },
    `take it from your shell, as docker compose does: --set ${path}="$${name}"`,
  ];
  return { path, rule: "it has no value, so the program does not get this variable.", fix };
}

function warningsFor({ path, text, isScript }: ProgramText): Finding[] {
  const findings: Finding[] = [];
  const shown = (value: string, reason: string) => ({ [path]: new Sample(value, `${yamlText(value)} ${reason}`) });
  const [inBraces] = text.match(template) ?? [];
  if (inBraces !== undefined) {
    const rule = `the program gets ${inBraces.slice(1, -1)}, since {{ and }} stand for single braces.`;
    findings.push({ path, rule, fix: shown(text.replaceAll(template, "{{{{$1}}}}"), "for double ones") });
  }
  const [own] = text.match(ownValue) ?? [];
  if (own !== undefined) {
    const fix = [
      shown(text.replaceAll(ownValue, "{$1}"), "for that"),
      shown(text.replaceAll(ownValue, "$${{$1}}"), "for a variable of the program"),
    ];
    findings.push({ path, rule: `${own} is a placeholder of this experiment.`, fix });
  }
  const escaped = text.replaceAll(processId, "$$$$$$$$");
  if (escaped !== text) {
    const fix = shown(escaped, "for both");
    findings.push({ path, rule: "Kubernetes replaces $$ with $.", fix });
  }
  const [unread, name = ""] = variable.exec(text.replaceAll(ownValue, ""))?.filter((part) => part !== undefined) ?? [];
  if (unread !== undefined && !isScript) {
    const fix = `Write $(${name}) for a variable from env, or set the value: --set ${path}=<value>. If the program expands it itself, write $${unread}.`;
    findings.push({ path, rule: `the program gets ${unread} literally, because no shell expands this text.`, fix });
  }
  return findings;
}
