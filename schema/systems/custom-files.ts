import { isUtf8 } from "node:buffer";
import type { ValidationFinding } from "../advice/fixes.ts";
import type { PodSection } from "./custom-pods.ts";

type Files = PodSection["files"];
/** The content of a file: a string, or base64-encoded bytes. */
export type FileContent = Files[string];

/** The size limit of a ConfigMap. */
const maxConfigMapBytes = 2 ** 20;

const bytesOf = (content: FileContent): Buffer =>
  typeof content === "string" ? Buffer.from(content) : Buffer.from(content.base64, "base64");

const beginsWith = (bytes: Buffer, ...start: readonly number[]): boolean =>
  start.every((byte, at) => bytes[at] === byte);

/** Returns true for a script with a shebang or an ELF binary. */
export function isExecutableContent(content: FileContent): boolean {
  const bytes = bytesOf(content);
  return beginsWith(bytes, 0x23, 0x21) || beginsWith(bytes, 0x7f, 0x45, 0x4c, 0x46);
}

/** Returns a problem if the files together exceed the ConfigMap size limit. */
export function fileSizeProblems(path: string, contents: readonly FileContent[]): ValidationFinding[] {
  const bytes = contents.reduce((sum, content) => sum + bytesOf(content).length, 0);
  const rule = `the files total ${bytes} bytes, and the Kubernetes limit is ${maxConfigMapBytes}.`;
  return bytes > maxConfigMapBytes ? [{ path, rule, fix: "Put the largest into the image." }] : [];
}

/** Returns true if the bytes are mostly ASCII and contain no control characters. */
function isMostlyAscii(bytes: Buffer): boolean {
  const isControl = (byte: number) => byte < 0x20 && (byte < 0x09 || byte > 0x0d);
  return !bytes.some(isControl) && bytes.filter((byte) => byte > 0x7f).length < bytes.length / 3;
}

/** Common mistakes in saved files that break programs, each with a fix. Only the first match is reported. */
const fileMistakes: readonly {
  readonly isIn: (bytes: Buffer, path: string) => boolean;
  readonly rule: string;
  readonly fix: string;
}[] = [
  { isIn: (bytes) => bytes.length === 0, rule: "the file is empty.", fix: "Add its content, or remove it." },
  {
    isIn: (bytes) => beginsWith(bytes, 0xff, 0xfe) || beginsWith(bytes, 0xfe, 0xff),
    rule: "the file is in UTF-16, which few programs on Linux read.",
    fix: "Save it as UTF-8.",
  },
  {
    isIn: (bytes) => beginsWith(bytes, 0xef, 0xbb, 0xbf),
    rule: "the file starts with a byte order mark, which scripts and many parsers treat as text.",
    fix: "Save it as UTF-8 without BOM.",
  },
  {
    isIn: (bytes) => bytes.includes("version https://git-lfs.github.com/spec/") && bytes.length < 1024,
    rule: "the file is a Git LFS pointer, not the content.",
    fix: "Fetch the content with `git lfs pull`.",
  },
  {
    isIn: (bytes, path) =>
      bytes.includes("\r\n") && (beginsWith(bytes, 0x23, 0x21) || /(\.(sh|bash|env)|\/\.env)$/.test(path)),
    rule: "this script has Windows line endings; shells treat the carriage return as part of the last word.",
    fix: "Save it with Unix line endings (LF).",
  },
  {
    isIn: (bytes) => !isUtf8(bytes) && isMostlyAscii(bytes),
    rule: "the file is text in an encoding other than UTF-8, such as Latin-1.",
    fix: "Save it as UTF-8, unless the program expects the current encoding.",
  },
];

/** Returns warnings about files that will probably break their program. The files are still mounted unchanged. */
export const fileWarnings = (path: string, files: Files): ValidationFinding[] =>
  Object.entries(files).flatMap(([name, content]) => {
    const bytes = bytesOf(content);
    const found = fileMistakes.find(({ isIn }) => isIn(bytes, name));
    if (found === undefined) return [];
    return [{ path: `${path}.${name}`, segments: [...path.split("."), name], rule: found.rule, fix: found.fix }];
  });
