import { type FileMetaData, parquetMetadata, parquetReadObjects } from "hyparquet";
import { ByteWriter, ParquetWriter } from "hyparquet-writer";
import { readColumn } from "../../analysis/results/parquet-pages.ts";
import type { Redactor } from "./redactor.ts";

/** Redacts the text columns of a Parquet file. Returns the same buffer if it has no secret. */
export async function redactTable(content: Buffer, redactor: Redactor): Promise<Buffer> {
  const file = new Uint8Array(content).buffer;
  const metadata = parquetMetadata(file);
  const indexes = new Int32Array(Number(metadata.num_rows));
  const hasSecret = metadata.schema.some(
    ({ name, type }) =>
      type === "BYTE_ARRAY" &&
      readColumn(file, metadata, name, indexes).texts.some((text) => redactor.record(text, name) !== text),
  );
  return hasSecret ? await rewrite(file, metadata, redactor) : content;
}

async function rewrite(file: ArrayBuffer, metadata: FileMetaData, redactor: Redactor): Promise<Buffer> {
  const writer = new ByteWriter();
  // The writer declares the types of an older hyparquet, which lack a logical type that Orrery's tables do not use.
  const schema = metadata.schema as ConstructorParameters<typeof ParquetWriter>[0]["schema"];
  const parquet = new ParquetWriter({ writer, schema, createdBy: "orrery" });
  let rowStart = 0;
  for (const group of metadata.row_groups) {
    const rowEnd = rowStart + Number(group.num_rows);
    const rows = await parquetReadObjects({ file, metadata, rowStart, rowEnd });
    // The first element of the schema is its root.
    const columnData = metadata.schema
      .slice(1)
      .map(({ name }) => ({ name, data: rows.map((row) => redactor.record(row[name], name)) }));
    await parquet.write({ columnData, rowGroupSize: Math.max(1, rows.length) });
    rowStart = rowEnd;
  }
  await parquet.finish();
  return Buffer.from(writer.getBuffer());
}
