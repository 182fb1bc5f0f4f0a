import { isMap, isNode, isPair, isSeq, type LineCounter } from "yaml";
import { type Path, parsePath } from "../advice/zod-issues.ts";
import type { Problem } from "../errors.ts";

/** Returns the source location of a path as `file:line`, or as much of it as is known. */
export type Locate = (path: Path) => string | undefined;

/** Adds the source location to a problem. Uses `segments`, if present, because keys in `path` may contain dots. */
export function withSourceLocation(
  { segments, ...problem }: Problem & { readonly segments?: Path },
  locate: Locate,
): Problem {
  const at = locate(segments ?? parsePath(problem.path));
  return { ...problem, ...(at === undefined ? {} : { at }) };
}

/** Returns a function that locates a path in a parsed YAML document by the line of its key or its nearest ancestor. */
export function createLocator(contents: unknown, lines: LineCounter, file: string): Locate {
  return (path) => {
    for (let length = path.length; length >= 0; length -= 1) {
      const offset = offsetOf(contents, path.slice(0, length));
      if (offset !== undefined) {
        return `${file}:${lines.linePos(offset).line}`;
      }
    }
    return file;
  };
}

/** Returns the source offset of the key or list item at a path in the parsed YAML tree. */
function offsetOf(root: unknown, path: Path): number | undefined {
  let node = root;
  let start = isNode(root) ? root.range?.[0] : undefined;
  for (const segment of path) {
    const item: unknown = isMap(node)
      ? node.items.find(({ key }) => String(key) === String(segment))
      : isSeq(node)
        ? node.items[Number(segment)]
        : undefined;
    const keyNode = isPair(item) ? item.key : item;
    if (!isNode(keyNode)) return undefined;
    start = keyNode.range?.[0];
    node = isPair(item) ? item.value : item;
  }
  return start;
}
