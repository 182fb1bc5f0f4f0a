import { compileTemplate, type Template, type Variables } from "../../schema/expressions/templates.ts";
import { digitsInBraces, rawNumber } from "../../schema/files/exact-numbers.ts";
import type { Endpoint } from "../../schema/run/spec.ts";
import { methodOf, type Request, requestLanguage } from "../../schema/systems/custom-requests.ts";
import type { MemberRequest } from "../core/exchange.ts";

/** Compiles a request template into a pure function that builds the HTTP request from variables. */
export function compileRequest(request: Request, language = requestLanguage): (variables: Variables) => MemberRequest {
  const compile = (text: string): Template => compileTemplate(text, language);
  const { method, path } = methodOf(request);
  const pathOf = compile(path);
  const headers = Object.entries(request.headers).map(([name, text]) => [name, compile(text)] as const);
  const body = compileBody(request, compile);
  return (variables) => ({
    method,
    path: pathOf(variables),
    headers: {
      ...(body === undefined ? {} : { "content-type": body.type }),
      ...Object.fromEntries(headers.map(([name, value]) => [name.toLowerCase(), value(variables)])),
    },
    ...(body === undefined ? {} : { body: () => body.text(variables) }),
  });
}

interface Body {
  readonly type: string;
  readonly text: Template;
}

function compileBody({ body, json, form }: Request, compile: (text: string) => Template): Body | undefined {
  if (body !== undefined) return { type: "text/plain", text: compile(body) };
  if (form !== undefined) {
    const fields = Object.entries(form).map(([name, text]) => [name, compile(text)] as const);
    return {
      type: "application/x-www-form-urlencoded",
      text: (variables) =>
        String(new URLSearchParams(fields.map(([name, value]): [string, string] => [name, value(variables)]))),
    };
  }
  if (json === undefined) return undefined;
  const fill = compileJson(json, compile);
  return { type: "application/json", text: (variables) => JSON.stringify(fill(variables)) };
}

function compileJson(value: unknown, compile: (text: string) => Template): (variables: Variables) => unknown {
  if (typeof value === "string") {
    if (value === "{height}") return ({ height }) => Number(height);
    const digits = digitsInBraces(value);
    return digits === undefined ? compile(value) : () => rawNumber(digits);
  }
  if (typeof value !== "object" || value === null) return () => value;
  const parts = Object.entries(value).map(([key, inner]) => [key, compileJson(inner, compile)] as const);
  return Array.isArray(value)
    ? (variables) => parts.map(([, part]) => part(variables))
    : (variables) => Object.fromEntries(parts.map(([key, part]) => [key, part(variables)]));
}

/** Returns a member's base URL with a different port, or with its default port if `port` is undefined. */
export function urlWithPort({ url }: Endpoint, port: number | undefined): string {
  const changed = new URL(url);
  if (port !== undefined) changed.port = String(port);
  return changed.href;
}

/**
 * Returns the parts of a request's headers that may be credentials: each full value, and its last word, as in `Bearer
 * <token>`.
 */
export const secretHeaderValues = ({ headers }: Request): string[] =>
  Object.entries(headers)
    .filter(([name]) => !/^(accept|content-)/i.test(name))
    .flatMap(([, value]) => [value, value.split(" ").at(-1) ?? ""]);
