import type { ColumnMetaData, DecodedArray, FileMetaData, PageHeader } from "hyparquet";
import { parquetHeader, readPage } from "hyparquet/src/column.js";
import { DEFAULT_PARSERS } from "hyparquet/src/convert.js";
import { decompressPage, readDataPage, readDataPageV2 } from "hyparquet/src/datapage.js";
import { getSchemaPath } from "hyparquet/src/schema.js";

type Decoder = Parameters<typeof readDataPageV2>[2];

/**
 * Reads a column of a Parquet file into `values`. Strings are stored as indexes into the returned `texts`. This calls
 * hyparquet's page decoders directly, because `parquetRead` also assembles nested lists, which takes twice as long.
 */
export function readColumn(file: ArrayBuffer, metadata: FileMetaData, name: string, values: Float64Array | Int32Array) {
  const stringIndexes = new Map<string, number>();
  const missing = values instanceof Float64Array ? Number.NaN : -1;
  const schemaPath = getSchemaPath(metadata.schema, [name]);
  const { element } = schemaPath[1] as Decoder["schemaPath"][number];
  let filled = 0;
  let firstNull: number | undefined;
  for (const { columns } of metadata.row_groups) {
    const chunk = columns.find(({ meta_data }) => meta_data?.path_in_schema[0] === name)?.meta_data;
    if (chunk === undefined) continue;
    if (chunk.type !== element.type) throw new Error(`a part of column ${name} is ${chunk.type}, not ${element.type}`);
    const decoder = { ...chunk, pathInSchema: [name], element, schemaPath, parsers: DEFAULT_PARSERS };
    for (const { numbers, indices, present } of pagesOf(file, chunk, decoder, stringIndexes)) {
      const count = present?.length ?? (indices ?? numbers).length;
      for (let row = 0, next = 0; row < count; row += 1) {
        const isNull = present !== undefined && present[row] === 0;
        const value = isNull ? missing : numbers[indices === undefined ? next : (indices[next] as number)];
        if (value === undefined) throw new Error(`row ${filled + row} of column ${name} refers to no value`);
        values[filled + row] = value;
        if (isNull) firstNull ??= filled + row;
        else next += 1;
      }
      filled += count;
    }
  }
  return { filled, firstNull, texts: [...stringIndexes.keys()] };
}

interface Page {
  /** The non-null values, or the dictionary that `indices` refers to. */
  readonly numbers: Float64Array;
  readonly indices: DecodedArray | undefined;
  /** The definition levels, with 0 for each null row. Undefined if the column is not nullable. */
  readonly present: ArrayLike<number> | undefined;
}

function* pagesOf(
  file: ArrayBuffer,
  chunk: ColumnMetaData,
  decoder: Decoder,
  stringIndexes: Map<string, number>,
): Generator<Page> {
  const first = Number(chunk.dictionary_page_offset || chunk.data_page_offset);
  const reader = { view: new DataView(file, first, Number(chunk.total_compressed_size)), offset: 0 };
  let dictionary: Float64Array = new Float64Array();
  while (reader.offset < reader.view.byteLength - 1) {
    const header = parquetHeader(reader);
    if (header.type === "DICTIONARY_PAGE") {
      dictionary = numbersOf(readPage(reader, header, decoder, undefined, 0).data ?? [], stringIndexes);
      continue;
    }
    const bytes = new Uint8Array(file, first + reader.offset, header.compressed_page_size);
    reader.offset += bytes.length;
    const { dataPage, definitionLevels } = decodePage(bytes, header, decoder);
    const present = definitionLevels?.length === 0 ? undefined : definitionLevels;
    yield (header.data_page_header ?? header.data_page_header_v2)?.encoding.endsWith("_DICTIONARY")
      ? { numbers: dictionary, indices: dataPage, present }
      : { numbers: numbersOf(dataPage, stringIndexes), indices: undefined, present };
  }
}

function decodePage(bytes: Uint8Array, header: PageHeader, decoder: Decoder) {
  const { type, data_page_header: first, data_page_header_v2: second } = header;
  if (type === "DATA_PAGE" && first !== undefined) {
    return readDataPage(decompressPage(bytes, header.uncompressed_page_size, decoder.codec, undefined), first, decoder);
  }
  // Without these lengths, hyparquet would loop forever.
  const lengths = [second?.repetition_levels_byte_length, second?.definition_levels_byte_length];
  if (type !== "DATA_PAGE_V2" || !lengths.every(Number.isInteger)) throw new Error("the header of a page is damaged");
  return readDataPageV2(bytes, header, decoder);
}

const textDecoder = new TextDecoder();

/**
 * Converts decoded values to numbers. Strings become their index in `stringIndexes`, to which new strings are added.
 */
function numbersOf(data: DecodedArray, stringIndexes: Map<string, number>): Float64Array {
  if (data instanceof Int32Array) return new Float64Array(data);
  const numbers = new Float64Array(data.length);
  if (data instanceof BigInt64Array) {
    // Combine the 32-bit halves, because converting a BigInt with `Number` is ten times slower.
    const halves = new Int32Array(data.buffer, data.byteOffset, 2 * data.length);
    for (let index = 0; index < data.length; index += 1) {
      numbers[index] = (halves[2 * index + 1] ?? 0) * 2 ** 32 + ((halves[2 * index] ?? 0) >>> 0);
    }
    return numbers;
  }
  for (let index = 0; index < data.length; index += 1) {
    const text = textDecoder.decode(data[index] as Uint8Array);
    numbers[index] = stringIndexes.get(text) ?? stringIndexes.size;
    stringIndexes.set(text, numbers[index] ?? 0);
  }
  return numbers;
}
