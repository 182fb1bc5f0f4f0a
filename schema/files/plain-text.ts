import { z } from "zod";

/** A string field that also accepts numbers and booleans, since YAML parses `PORT: 8080` and `DEBUG: true` as such. */
export const plainText = z.union([z.string(), z.number(), z.boolean()]).transform(String);
