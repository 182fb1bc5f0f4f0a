import type { CustomConnector } from "orrery";

const heightOutOfRange = -8;
/** The test address whose key hash is zero. */
const merchant = "mfWxJ45yp2SFn7UciZyNpvDKrzbhyfKrY8";

/** Calls the JSON-RPC interface of Litecoin Core. Each member pays from the wallet with its own name. */
export const connect: CustomConnector["connect"] = ({ host, port, ordinal }) => {
  const rpc = async (method: string, params: object, signal: AbortSignal, wallet = ordinal): Promise<unknown> => {
    const url = `http://${host}:${port}/wallet/member-${wallet}`;
    const headers = { authorization: `Basic ${btoa("test:test")}` };
    const response = await fetch(url, { method: "POST", headers, body: JSON.stringify({ method, params }), signal });
    const { result, error } = (await response.json()) as { result: unknown; error?: { code: number; message: string } };
    if (method === "getblockhash" && error?.code === heightOutOfRange) return null;
    if (error) throw new Error(error.message);
    return result;
  };
  return {
    block: async ({ height, signal }) => {
      const blockhash = await rpc("getblockhash", { height }, signal);
      return blockhash === null ? null : await rpc("getblock", { blockhash }, signal);
    },
    pay: ({ signal }) => rpc("sendtoaddress", { address: merchant, amount: 0.01 }, signal),
    /** Sends all coins of member 2 back to their owner. This conflicts with every payment that this member has not seen. */
    doubleSpend: async ({ signal }) => {
      const address = await rpc("getnewaddress", {}, signal, 2);
      const amount = await rpc("getbalance", {}, signal, 2);
      return await rpc("sendtoaddress", { address, amount, subtractfeefromamount: true }, signal, 2);
    },
  };
};
