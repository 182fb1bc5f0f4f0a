import { SourceMap, type SourceOrigin } from "node:module";
import { basename } from "node:path";
import { bundleModule } from "./bundled-module.ts";

/** The file from which a connector module was made. */
interface ConnectorSource {
  readonly path: string;
  readonly isBundled: boolean;
}

/** The sources of the connectors that this process has included, by their text. An experiment keeps only the text. */
const sources = new Map<string, ConnectorSource>();

/** Remembers the file from which a connector's text was made. */
export function rememberConnectorSource(text: string, source: ConnectorSource): void {
  sources.set(text, source);
}

/**
 * Returns a function that maps the stack frames of a deployed connector (`line:column`) to a location such as
 * `redis.ts:12`. It prefers the user's own files to packages. Returns undefined if the connector is not from a file.
 *
 * @throws Error if the connector can no longer be bundled
 */
export function connectorLocator(text: string): ((frames: readonly string[]) => string | undefined) | undefined {
  const source = sources.get(text);
  if (source === undefined) return undefined;
  const map = source.isBundled ? sourceMapOf(source.path) : undefined;
  return (frames) => {
    const origins = frames.flatMap<Pick<SourceOrigin, "fileName" | "lineNumber">>((frame) => {
      const [line = 0, column = 0] = frame.split(":").map(Number);
      if (map === undefined) return { fileName: source.path, lineNumber: line };
      const { fileName, lineNumber = 0 }: Partial<SourceOrigin> = map.findOrigin(line, column);
      return fileName === undefined ? [] : { fileName, lineNumber };
    });
    const origin = origins.find(({ fileName }) => !fileName.includes("node_modules/")) ?? origins[0];
    if (origin === undefined) return undefined;
    const inPackage = /.*node_modules\/(.+)/.exec(origin.fileName)?.[1];
    return `${inPackage ?? basename(origin.fileName)}:${origin.lineNumber}`;
  };
}

/** Bundles a module again for its source map, which is too large to deploy. */
function sourceMapOf(path: string): SourceMap {
  const bundle = bundleModule(path, [], { hasSourceMap: true });
  const encoded = bundle.slice(bundle.lastIndexOf("base64,") + "base64,".length);
  return new SourceMap(JSON.parse(Buffer.from(encoded, "base64").toString()));
}
