import { z } from "zod";

/** A text; numbers and booleans are taken as it, since YAML makes them of `PORT: 8080` and `DEBUG: true`. */
export const plainText = z.union([z.string(), z.number(), z.boolean()]).transform(String);
