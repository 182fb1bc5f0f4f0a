interface ExportResult {
  readonly code: number;
  readonly error?: Error;
}

interface Exporter<Batch> {
  export(batch: Batch, done: (result: ExportResult) => void): void;
}

/** Wraps an exporter to report whether each batch was exported, because the SDK's processors do not expose failures. */
export function reportExportResults<Batch, E extends Exporter<Batch>>(
  exporter: E & Exporter<Batch>,
  onResult: (batch: Batch, error?: Error) => void,
): E {
  const send = exporter.export.bind(exporter);
  exporter.export = (batch, done) => {
    send(batch, (result) => {
      const error = result.error ?? new Error("the exporter gives no reason");
      onResult(batch, result.code === 0 ? undefined : error);
      done(result);
    });
  };
  return exporter;
}
