import { z } from "zod";
import type { ValidationFinding } from "../advice/fixes.ts";

/** The Racecourse web page. It uses the same port as the original Racecourse app. */
export const racecoursePage = { name: "racecourse", port: 3000, setting: "racecourse" } as const;

/** The `network.racecourse` section of a Quorum experiment, which enables the Racecourse web app. */
export const racecourseSchema = z
  .strictObject({
    replicas: z.int().min(1).max(9).default(1).meta({
      description: "Number of pods that serve the page; all of them show and play the same race.",
      unit: "pods",
    }),
    players: z.int().min(1).max(32).default(4).meta({ description: "Players to choose from.", unit: "accounts" }),
    host: z
      .string()
      .regex(/^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$/, {
        error: "a host name consists of lower-case labels separated by dots",
      })
      .max(200)
      .optional()
      .meta({
        description: "Host name to serve the page on. Default: any name that resolves to the ingress.",
        examples: ["racecourse.example.org"],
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
            examples: ["racecourse-tls"],
          }),
      })
      .optional()
      .meta({ description: "Serve the page over TLS; needs a host." }),
  })
  .meta({ description: "The web app: races whose bets are transactions, shown in a browser through the ingress." });

export type RacecourseSection = z.output<typeof racecourseSchema>;

/** Returns the problems that involve several fields of the section. */
export function racecourseProblems(section: RacecourseSection | undefined): ValidationFinding[] {
  return section?.tls !== undefined && section.host === undefined
    ? [
        {
          path: "network.racecourse.tls",
          rule: "a certificate needs a host, and none is set.",
          fix: [{ "network.racecourse.host": "race.example.org" }, { "network.racecourse.tls": null }],
        },
      ]
    : [];
}
