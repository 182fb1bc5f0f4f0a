import { readFile } from "node:fs/promises";
import { messageOf } from "../../schema/errors.ts";
import { log } from "../shared/log.ts";
import { deriveAccounts } from "./accounts.ts";
import { RaceController } from "./course.ts";
import { startServer } from "./server.ts";
import { parseSettings } from "./settings.ts";

async function main(): Promise<void> {
  const settings = parseSettings(process.env);
  const accounts = deriveAccounts(await readFile(settings.RACECOURSE_KEY_FILE, "utf8"), settings.RACECOURSE_PLAYERS);
  const course = new RaceController({
    nodes: settings.RACECOURSE_NODES,
    accounts,
    pollMs: settings.RACECOURSE_POLL_MS,
  });
  course.start();
  const server = await startServer(course, settings.RACECOURSE_HTTP_PORT);
  log("info", "the racecourse serves", { port: server.port, nodes: settings.RACECOURSE_NODES });
  for (const signal of ["SIGTERM", "SIGINT"] as const) {
    process.once(signal, async () => {
      log("info", "the racecourse stops", { signal });
      await Promise.all([server.close(), course.stop()]);
      process.exit(0);
    });
  }
}

await main().catch((error: unknown) => {
  log("error", "the racecourse cannot start", { problem: messageOf(error) });
  process.exit(3);
});
