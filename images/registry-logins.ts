/** Reads the logins that `docker login` and `buildah login` have stored. */
import { readFile } from "node:fs/promises";
import { homedir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { z } from "zod";
import { exec, tryParseJson } from "../toolchain/exec.ts";
import { ifMissing } from "../toolchain/files.ts";

/** A user and a password, or a refresh token that the registry exchanges for an access token. */
export type RegistryLogin = { readonly basic: string } | { readonly refreshToken: string };

const configSchema = z.object({
  auths: z
    .record(z.string(), z.object({ auth: z.string().optional(), identitytoken: z.string().optional() }))
    .nullish(),
  credHelpers: z.record(z.string(), z.string()).nullish(),
  credsStore: z.string().optional(),
});
const helperAnswerSchema = z.object({ Username: z.string(), Secret: z.string() });

/** Docker stores the login for Docker Hub under this name. */
const dockerHub = "https://index.docker.io/v1/";

const hostOf = (server: string): string =>
  server.replaceAll(/^https?:\/\/|\/.*/g, "").replace(/^(index|registry-1)\.(?=docker\.io$)/, "");

function configFiles(): string[] {
  const { DOCKER_CONFIG, REGISTRY_AUTH_FILE, XDG_RUNTIME_DIR } = process.env;
  return [
    join(DOCKER_CONFIG || join(homedir(), ".docker"), "config.json"),
    REGISTRY_AUTH_FILE ||
      (XDG_RUNTIME_DIR
        ? join(XDG_RUNTIME_DIR, "containers/auth.json")
        : `/run/containers/${process.getuid?.()}/auth.json`),
  ];
}

/**
 * Returns the user's login for a registry, if there is one.
 *
 * @throws Error if a configuration file cannot be read, or its credential helper cannot be started
 */
export async function loginFor(registry: string, signal?: AbortSignal): Promise<RegistryLogin | undefined> {
  const host = hostOf(registry);
  const ofHost = <Value>(entries?: Record<string, Value> | null) =>
    Object.entries(entries ?? {}).find(([server]) => hostOf(server) === host)?.[1];
  for (const file of configFiles()) {
    const config = configSchema.safeParse(tryParseJson(await ifMissing(readFile(file, "utf8"), "{}"))).data;
    if (config === undefined) throw new Error(`${file} is not valid`);
    const helper = ofHost(config.credHelpers) ?? config.credsStore;
    const stored = helper ? await askHelper(helper, host === "docker.io" ? dockerHub : host, signal) : undefined;
    if (stored !== undefined) return stored;
    const { auth, identitytoken } = ofHost(config.auths) ?? {};
    if (identitytoken) return { refreshToken: identitytoken };
    if (auth) return { basic: auth };
  }
  return undefined;
}

/** A helper that has no login for the server prints a message instead of JSON. */
async function askHelper(helper: string, server: string, signal?: AbortSignal): Promise<RegistryLogin | undefined> {
  const input = Readable.from([Buffer.from(server)]);
  const { stdout } = await exec(`docker-credential-${helper}`, ["get"], { input, signal, timeoutMs: 30_000 });
  const { Username, Secret } = helperAnswerSchema.safeParse(tryParseJson(stdout)).data ?? {};
  if (!Secret) return undefined;
  return Username === "<token>"
    ? { refreshToken: Secret }
    : { basic: Buffer.from(`${Username}:${Secret}`).toString("base64") };
}
