/** The settings of an Ingress, which Racecourse and the ports of custom networks share. */
import { z } from "zod";
import type { ValidationFinding } from "../advice/fixes.ts";

export const ingressFields = {
  host: z
    .string()
    .regex(/^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$/, {
      error: "a host name consists of lower-case labels separated by dots",
    })
    .max(200)
    .optional()
    .meta({
      description: "Host name that the Ingress serves. Default: any name or address of the ingress controller.",
      examples: ["app.example.org"],
    }),
  tls: z
    .strictObject({
      secret: z
        .string()
        .regex(/^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$/, { error: "not a valid Secret name" })
        .max(253)
        .optional()
        .meta({
          description:
            "Secret in the experiment's namespace with the certificate and key. Default: the ingress controller's certificate.",
          examples: ["app-tls"],
        }),
    })
    .optional()
    .meta({ description: "Serve the host over TLS; needs `host`." }),
};

export type IngressSettings = z.output<z.ZodObject<typeof ingressFields>>;

/** Returns the problems that involve several of the settings at `path`. */
export const ingressProblems = (settings: IngressSettings | undefined, path: string): ValidationFinding[] =>
  settings?.tls !== undefined && settings.host === undefined
    ? [
        {
          path: `${path}.tls`,
          rule: "a certificate needs a host, and none is set.",
          fix: [{ [`${path}.host`]: "app.example.org" }, { [`${path}.tls`]: null }],
        },
      ]
    : [];
