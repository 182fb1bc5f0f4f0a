/**
 * The conductor's part in saving a network. All routes need the token of {@link saveTokenName}.
 *
 * - `POST /v1/save/sample` takes a {@link SampleRequest}, and returns a sample of the network's data.
 * - `POST /v1/save/check` takes a run specification with `saved` and the waived properties, and returns a {@link SampleCheck}.
 * - `POST /v1/save/lease` lets members stay stopped for another {@link saveLeaseMs}.
 */
import { z } from "zod";
import { runSpecSchema } from "../run/spec.ts";

/** `depth` is the number of blocks on top of a final block. */
export const sampleRequestSchema = z.object({ spec: runSpecSchema, depth: z.int().min(0) });
export type SampleRequest = z.output<typeof sampleRequestSchema>;

export const checkRequestSchema = z.object({ spec: runSpecSchema, waive: z.array(z.string()).default([]) });

/** Describes the data of a sample that the members have lost, or that could not be read. */
export const sampleCheckSchema = z.object({ lost: z.string().optional(), unknown: z.string().optional() });
export type SampleCheck = z.output<typeof sampleCheckSchema>;

export const savePath = "/v1/save";

/** No run can have this name. */
export const saveTokenName = "/save";

/** The members continue if the command that saves them has been silent for this long. */
export const saveLeaseMs = 20_000;

/** The prefix that makes the image of a container invalid, so that the kubelet stops it and cannot start it again. */
export const stoppedImagePrefix = "orrery-save!";

export const sampleLimitMs = 120_000;
