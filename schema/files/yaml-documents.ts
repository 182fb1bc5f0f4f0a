import {
  Document,
  isAlias,
  isCollection,
  isMap,
  isNode,
  isScalar,
  parseDocument,
  Scalar,
  type ScalarTag,
  type Tags,
  visit,
} from "yaml";
import { type Path, pathText } from "../advice/zod-issues.ts";
import { InputError, messageOf } from "../errors.ts";
import { includeFiles, type PreparedConnectors } from "./included-files.ts";
import { applyPatch, createPatch, isInherited, removalsIn } from "./merge-patch.ts";
import { documentValue, parseYamlFile } from "./parse-yaml.ts";
import { createLocator, type Locate } from "./source-positions.ts";

/** YAML tags that serialize numbers with their source text, so that `01234` stays `01234`. */
const customTags = (tags: Tags): Tags =>
  tags.map((tag) => (typeof tag === "object" && /:(int|float)$/.test(tag.tag) ? keepingSource(tag as ScalarTag) : tag));

const keepingSource = (tag: ScalarTag): ScalarTag => ({
  ...tag,
  stringify: (item, ...rest) =>
    item.source !== undefined && Number(item.source) === item.value
      ? item.source
      : (tag.stringify?.(item, ...rest) ?? String(item.value)),
});

/** Turns integer keys beyond 2^53 into strings, because converting a mapping to an object would round them. */
function keepLargeKeys(tree: Document): void {
  visit(tree, {
    Scalar: (place, node) => {
      if (place === "key" && typeof node.value === "number" && /^-?\d{16,}$/.test(node.source ?? ""))
        node.value = node.source;
    },
  });
}

/**
 * Returns a copy of a value whose numbers and booleans keep their source text. `texts` is the same value with each of
 * them as its source text.
 */
function withSources(value: unknown, texts: unknown): unknown {
  if (typeof value === "number" || typeof value === "boolean")
    return Object.assign(new Scalar(value), { source: String(texts) });
  if (typeof value !== "object" || value === null) return value;
  const entries = Object.entries(value).map(([key, inner]) => [key, withSources(inner, Object(texts)[key])] as const);
  return Array.isArray(value) ? entries.map(([, inner]) => inner) : Object.fromEntries(entries);
}

/** Removes the top-level keys that exist only to define YAML anchors, such as `x-common: &common ...`. */
export function withoutExtensionKeys(written: unknown): unknown {
  if (typeof written !== "object" || written === null || Array.isArray(written)) return written;
  return Object.fromEntries(Object.entries(written).filter(([key]) => !key.startsWith("x-")));
}

/** The maximum length of a list that `--set` can create, including skipped entries. */
const maxListLength = 1_000;

const options = { merge: true, prettyErrors: false, uniqueKeys: true, customTags } as const;

/** One document of a YAML file, with support for overriding its fields. */
export class YamlDocument {
  readonly file: string;
  readonly tree: Document;
  /** True if other files were inlined or merged, or if relative paths were resolved. */
  readonly includes: boolean;
  readonly #locate: Locate;
  readonly #changed: Path[] = [];

  constructor(file: string, tree: Document, locate: Locate, includes = false) {
    this.file = file;
    this.tree = tree;
    this.includes = includes;
    this.#locate = locate;
    keepLargeKeys(tree);
  }

  /** The content of the document, with aliases and merge keys resolved. */
  get value(): unknown {
    return documentValue(this.tree, this.file);
  }

  /** Like {@link value}, but with each number and boolean as its source text. */
  get texts(): unknown {
    const copy = this.tree.clone();
    visit(copy, {
      Scalar: (key, node) => {
        if (key !== "key" && ["number", "boolean"].includes(typeof node.value)) node.value = node.source ?? node.value;
      },
    });
    return copy.toJS();
  }

  get isMapping(): boolean {
    return isMap(this.tree.contents);
  }

  /** The fields of the document, in which numbers and booleans keep their source text. */
  get #fields(): unknown {
    return withoutExtensionKeys(withSources(this.value, this.texts));
  }

  /**
   * Returns the document that results from applying this one to the document that it extends.
   *
   * @throws InputError if a removal may be a mistake, because its key is blank or is not inherited
   */
  extending(base: YamlDocument): YamlDocument {
    const inherited = base.#fields;
    const { extends: _, ...own } = Object(this.#fields);
    const problems = removalsIn(inherited, own).flatMap(({ path, exists }) => {
      const node = this.tree.getIn(path, true);
      const place = { at: this.locate(path) ?? this.file, path: pathText(path) };
      if (isScalar(node) && node.source === "")
        return {
          ...place,
          rule: "it has no value.",
          fix: "Delete the key to inherit its value, or write null to remove that.",
        };
      return exists
        ? []
        : {
            ...place,
            rule: `null removes a key, but ${base.file} does not have it.`,
            fix: "Correct the key, or delete it.",
          };
    });
    if (problems.length > 0) throw new InputError(problems);
    const locate: Locate = (path) => (isInherited(inherited, own, path) ? base : this).locate(path);
    return new YamlDocument(this.file, new Document(applyPatch(inherited, own), options), locate, true);
  }

  /** Returns a document that extends `base`, which is stored at `path`, and results in this one. */
  asExtensionOf(base: YamlDocument, path: string): Document {
    return new Document({ extends: path, ...Object(createPatch(base.#fields, this.#fields)) }, options);
  }

  valueAt(path: Path): unknown {
    return path.reduce(
      (value, key) => (value as Readonly<Record<PropertyKey, unknown>> | undefined)?.[key],
      this.value,
    );
  }

  /** Returns the location of a path: its line in the file, or `--set` if the field was overridden. */
  readonly locate: Locate = (path) =>
    this.#changed.some((changed) => changed.every((segment, depth) => segment === path[depth]))
      ? "--set"
      : this.#locate(path);

  /** Returns true if a field was overridden, or a field that contains it or that it contains. */
  isChangedAround(path: Path): boolean {
    return this.#changed.some((changed) =>
      changed.slice(0, path.length).every((segment, depth) => segment === path[depth]),
    );
  }

  /**
   * Sets a field to the value of a YAML string.
   *
   * @throws InputError if the path or the value is invalid
   */
  set(path: Path, text: string): void {
    try {
      this.#set(path, text);
    } catch (error) {
      if (error instanceof InputError) throw error;
      const rule = `it cannot be set to ${JSON.stringify(text)}: ${messageOf(error)}.`;
      const fix = "Write --set network.replicas=5, with the path of a field.";
      throw new InputError([{ at: "--set", path: pathText(path), rule, fix }]);
    }
  }

  #set(path: Path, text: string): void {
    const written = parseDocument(text, options);
    const [invalid] = written.errors;
    if (invalid !== undefined) throw invalid;
    this.#copyAliasedParents(path);
    const isInMap = (depth: number): boolean => isMap(this.tree.getIn(path.slice(0, depth), true));
    const isTooFar = (segment: PropertyKey): boolean => typeof segment === "number" && segment >= maxListLength;
    if (path.some((segment, depth) => isTooFar(segment) && !isInMap(depth)))
      throw new Error("the list index is too large");
    const before = this.tree.getIn(path, true);
    const value = written.contents;
    if (value !== null && !isAlias(value) && isNode(before) && !isAlias(before) && before.anchor !== undefined) {
      value.anchor = before.anchor; // Aliases of the field get the new value, as they would in the file.
    }
    this.tree.setIn(path, value);
    includeFiles(this.tree, this.file, () => "--set");
    keepLargeKeys(this.tree);
    this.#changed.push(path);
  }

  /**
   * Replaces the ancestors of a field that come from an alias or a merge key with copies, so that they can be edited.
   */
  #copyAliasedParents(path: Path): void {
    for (let depth = 1; depth < path.length; depth += 1) {
      const parent = path.slice(0, depth);
      if (isCollection(this.tree.getIn(parent, true))) continue;
      const value = this.valueAt(parent);
      if (typeof value !== "object" || value === null) continue;
      const texts = parent.reduce((inner, key) => Object(inner)[key], this.texts);
      this.tree.setIn(parent, this.tree.createNode(withSources(value, texts)));
    }
  }

  toString(): string {
    return this.tree.toString({ lineWidth: 0 });
  }
}

/**
 * Returns the non-empty documents of a YAML file.
 *
 * @param file Used in messages only.
 * @throws InputError if the text is not valid YAML
 */
export function readDocuments(
  text: string,
  file: string,
  connectors?: PreparedConnectors,
  baseSystem?: unknown,
): YamlDocument[] {
  const { trees, lines } = parseYamlFile(text, file, options);
  return trees
    .filter(({ contents }) => !isScalar(contents) || contents.value !== null)
    .map((tree) => {
      const locate = createLocator(tree.contents, lines, file); // Do this before other files are inlined.
      const includes = includeFiles(
        tree,
        file,
        (offset) => `${file}:${lines.linePos(offset).line}`,
        connectors,
        baseSystem,
      );
      return new YamlDocument(file, tree, locate, includes);
    });
}

/** Joins YAML documents into one multi-document file. */
export const joinDocuments = (texts: readonly string[]): string =>
  texts.length === 1 ? texts.join("") : texts.map((text) => `---\n${text.replace(/^---\n/, "")}`).join("");
