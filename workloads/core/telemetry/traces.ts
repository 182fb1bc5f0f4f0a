import { type HrTime, ROOT_CONTEXT, SpanKind, SpanStatusCode, type Tracer } from "@opentelemetry/api";
import { ATTR_DB_OPERATION_NAME, ATTR_DB_SYSTEM_NAME, ATTR_ERROR_TYPE } from "@opentelemetry/semantic-conventions";
import type { Completed, StartSpan } from "../load.ts";
import { seededRandom } from "../random.ts";
import type { TelemetryTask } from "./task.ts";

/** The random stream ID that makes trace sampling independent of the choice of operations, keys and gaps. */
const traceStream = 0x7472;

/**
 * Returns a function that starts a client span for each sampled operation. Sampling depends on the seed, the worker and
 * the position in the schedule, so the same seed traces the same operations. Span times use the conductor's clock, like
 * the event log.
 */
export function createSpanStarter(tracer: Tracer, { spec, worker, measureUs }: TelemetryTask): StartSpan {
  const { sampleRatio } = spec.telemetry;
  const serverOf = new Map(spec.endpoints.map(({ ordinal, url }) => [ordinal, addressOf(url)]));
  return ({ operation, sequence, user, turn, intendedUs, sentUs }) => {
    if (seededRandom(spec.seed, worker, user, turn, traceStream).next() >= sampleRatio) return undefined;
    const attributes = {
      [ATTR_DB_SYSTEM_NAME]: spec.system,
      [ATTR_DB_OPERATION_NAME]: operation,
      "orrery.phase": intendedUs < measureUs ? "warmup" : "measure",
      "orrery.sequence": sequence,
      "orrery.send_delay": (sentUs - intendedUs) / 1e6,
    };
    const kind = SpanKind.CLIENT;
    const span = tracer.startSpan(operation, { kind, root: true, startTime: hrTime(sentUs), attributes }, ROOT_CONTEXT);
    span.addEvent("orrery.intended", hrTime(intendedUs));
    const { traceId, spanId } = span.spanContext();
    return {
      headers: { traceparent: `00-${traceId}-${spanId}-01` },
      end: ({ outcome, completedUs }: Completed) => {
        span.setAttributes({ "orrery.attempts": outcome.attempts, ...serverOf.get(outcome.endpoint) });
        if (!outcome.ok) {
          span.setAttribute(ATTR_ERROR_TYPE, outcome.code ?? "error");
          span.setStatus({ code: SpanStatusCode.ERROR });
        }
        span.end(hrTime(completedUs));
      },
    };
  };
}

function addressOf(url: string): { "server.address": string; "server.port": number } {
  const { hostname, port, protocol } = new URL(url);
  return { "server.address": hostname, "server.port": Number(port || (protocol === "https:" ? 443 : 80)) };
}

function hrTime(us: number): HrTime {
  return [Math.floor(us / 1e6), Math.round(us % 1e6) * 1000];
}
