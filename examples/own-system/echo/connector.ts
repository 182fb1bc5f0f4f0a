import { type ConnectorModule, MemberClient, Members } from "orrery/connector";

/** Connects one worker to members that return each message that they receive. */
export const connect: ConnectorModule["connect"] = async ({ endpoints }) => {
  const clients = endpoints.map((endpoint) => new MemberClient(endpoint, { probe: "/", connections: 8 }));
  const members = new Members(clients, 0);
  let words = 0;
  return {
    operations: {
      say: async ({ sequence, headers, remainingMs }) => {
        const body = `word ${sequence}`;
        const request = { method: "POST", path: "/say", headers, body } as const;
        const { attempt, member, attempts } = await members.request(request, remainingMs);
        const how = { endpoint: member.endpoint.ordinal, attempts };
        if (attempt.kind === "failure") return { ok: false, code: attempt.code, ...how };
        if (attempt.status !== 200) return { ok: false, code: `http_${attempt.status}`, ...how };
        words += 1;
        return attempt.body === body ? { ok: true, ...how } : { ok: false, code: "misheard", ...how };
      },
    },
    measureAfter: async () => ({ words: { value: words } }),
    close: () => members.close(),
  };
};

/** Members have no roles to speak of. */
export const role: ConnectorModule["role"] = async ({ pod, ordinal }) => ({ pod, ordinal, role: "member" });
