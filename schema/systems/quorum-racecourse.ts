import { z } from "zod";
import { ingressFields } from "../network/ingress.ts";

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
    ...ingressFields,
  })
  .meta({ description: "The web app: races whose bets are transactions, shown in a browser through the ingress." });

export type RacecourseSection = z.output<typeof racecourseSchema>;
