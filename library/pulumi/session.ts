import * as pulumi from "@pulumi/pulumi";
import { createReporter } from "../../engine/events.ts";
import type { Session } from "../../engine/session.ts";
import { sessionOf } from "../../engine/session.ts";
import { exitWithEngine } from "../../pulumi-internals/lost-engine.ts";

const statusIntervalMs = 5_000;

/** Returns a session whose progress Pulumi shows next to a resource. */
export function sessionFor(resource: pulumi.Resource): Session {
  exitWithEngine();
  let shownAtMs = 0;
  const show = (text: string, isImportant = false): void => {
    if (!isImportant && Date.now() < shownAtMs + statusIntervalMs) return;
    shownAtMs = Date.now();
    void pulumi.log.info(text, resource, undefined, true);
  };
  return sessionOf(
    createReporter((event) => {
      if (event.type === "warning") void pulumi.log.warn(event.text, resource);
      else if ("text" in event) show(event.text, event.type === "message");
      else if (event.type === "task-started" || event.type === "task-advanced")
        show(event.task, event.type === "task-started");
    }),
  );
}
