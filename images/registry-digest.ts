/** Asks a registry for the digest of an image, without pulling it. */
import { hash } from "node:crypto";
import type { Response } from "undici";
import { z } from "zod";
import { messageOf } from "../schema/errors.ts";
import { tryParseJson } from "../toolchain/exec.ts";
import { httpRequest, offlineReason, unreachableReason } from "../toolchain/network.ts";
import { parseReference } from "./reference.ts";
import { loginFor, type RegistryLogin } from "./registry-logins.ts";

/** A reason names neither the image nor its registry, because a reference can be a secret. */
export type RegistryAnswer =
  | { readonly digest: string }
  | {
      readonly reason: string;
      /** True if the registry has said that it has no such image for this user. */
      readonly isDefinite: boolean;
    };

/** With these types, the digest of a multi-platform image is that of its index, which is valid on every node. */
const accept = [
  "application/vnd.oci.image.index.v1+json",
  "application/vnd.docker.distribution.manifest.list.v2+json",
  "application/vnd.oci.image.manifest.v1+json",
  "application/vnd.docker.distribution.manifest.v2+json",
].join(", ");

const refusals = [401, 403, 404];
const tokenSchema = z.object({ token: z.string().optional(), access_token: z.string().optional() });

/** Returns the digest that a reference has in its registry now. The user's login is read only if it is needed. */
export async function registryDigest(reference: string, signal?: AbortSignal): Promise<RegistryAnswer> {
  const { registry, isLocal, repository, version } = parseReference(reference);
  const unanswered = (reason: string) => ({ reason, isDefinite: false });
  if (!isLocal && (await unreachableReason(registry)) !== undefined)
    return unanswered(offlineReason() ?? "its registry does not answer");
  const url = `${registry}/v2/${repository}/manifests/${version}`;
  // Docker Hub does not count a HEAD request against its rate limit.
  const head = (headers: Record<string, string>) => httpRequest(url, headers, signal, { method: "HEAD" });
  try {
    let headers: Record<string, string> = { accept };
    let response = await head(headers);
    const challenge = response.headers.get("www-authenticate") ?? "";
    for (const findLogin of [async () => undefined, () => loginFor(registry, signal)]) {
      if (challenge === "" || !refusals.includes(response.status)) break;
      const authorization = await authorize(challenge, reference, await findLogin(), signal);
      if (authorization === undefined) continue;
      headers = { accept, authorization };
      response = await head(headers);
    }
    const digest = response.headers.get("docker-content-digest") ?? "";
    if (!response.ok) return refusalOf(response);
    if (/^sha256:[0-9a-f]{64}$/.test(digest)) return { digest };
    const manifest = await httpRequest(url, headers, signal);
    const content = Buffer.from(await manifest.arrayBuffer());
    return manifest.ok ? { digest: `sha256:${hash("sha256", content)}` } : refusalOf(manifest);
  } catch (error) {
    signal?.throwIfAborted();
    const { host, hostname } = new URL(registry);
    return unanswered(messageOf(error).replaceAll(host, "its registry").replaceAll(hostname, "its registry"));
  }
}

function refusalOf({ status }: Response): RegistryAnswer {
  const isDefinite = refusals.includes(status);
  const meaning = isDefinite ? ", so the image does not exist or needs a `docker login`" : "";
  return { reason: `its registry answered with the status ${status}${meaning}`, isDefinite };
}

/** Answers a registry's challenge. Returns the Authorization header, or undefined if access is denied. */
async function authorize(
  challenge: string,
  reference: string,
  login: RegistryLogin | undefined,
  signal: AbortSignal | undefined,
): Promise<string | undefined> {
  const basic = login !== undefined && "basic" in login ? `Basic ${login.basic}` : undefined;
  if (!/^bearer /i.test(challenge)) return basic;
  const { repository, isLocal } = parseReference(reference);
  const parameter = (name: string) => new RegExp(`\\b${name}="([^"]*)"`).exec(challenge)?.[1] ?? "";
  const realm = URL.parse(parameter("realm"));
  if (realm === null || !(realm.protocol === "https:" || (isLocal && parseReference(`${realm.host}/token`).isLocal)))
    throw new Error("its registry names a token service that does not use HTTPS");
  const fields = { service: parameter("service"), scope: `repository:${repository}:pull` };
  let response: Response;
  if (login !== undefined && "refreshToken" in login) {
    const grant = { grant_type: "refresh_token", refresh_token: login.refreshToken, client_id: "orrery" };
    const body = new URLSearchParams({ ...fields, ...grant }).toString();
    const headers = { "content-type": "application/x-www-form-urlencoded" };
    response = await httpRequest(realm.href, headers, signal, { method: "POST", body });
  } else {
    for (const [name, value] of Object.entries(fields)) realm.searchParams.set(name, value);
    response = await httpRequest(realm.href, basic === undefined ? {} : { authorization: basic }, signal);
  }
  const { token, access_token } = tokenSchema.safeParse(tryParseJson(await response.text())).data ?? {};
  if (response.status === 429 || response.status >= 500)
    throw new Error(`the token service of its registry answered with the status ${response.status}`);
  return token || access_token ? `Bearer ${token || access_token}` : undefined;
}
