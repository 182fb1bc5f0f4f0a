import { z } from "zod";

/** An exception or rejection that a user's connector did not catch, with the number of times that it occurred. */
export const connectorExceptionSchema = z.strictObject({
  message: z.string(),
  /** The stack frames in the deployed connector module, innermost first, each as `line:column`. */
  frames: z.array(z.string()),
  count: z.int().min(1),
});
export type ConnectorException = z.output<typeof connectorExceptionSchema>;

/** Returns the key under which `environment.json` stores the source location of an exception. */
export const framesKey = ({ frames }: Pick<ConnectorException, "frames">): string => frames.join(" ");

/** The outcome of the calls that were in progress when the connector threw. */
export const connectorExceptionCode = "connector_exception";
