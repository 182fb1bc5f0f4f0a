import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { createRequire } from "node:module";
import { createInterface } from "node:readline";

/** A single-process chain with a real EVM, and without consensus or peers. */
export interface Chain {
  /** JSON-RPC over HTTP on the loopback interface. */
  readonly url: string;
  /** Calls a JSON-RPC method, and throws if the response is an error. */
  call(method: string, ...params: readonly unknown[]): Promise<unknown>;
  stop(): Promise<void>;
}

export interface ChainOptions {
  /** Defaults to a free port. */
  readonly port?: number;
  /** Flags that replace the default hard fork and gas price flags. */
  readonly flags?: readonly string[];
}

/** Starts a chain that mines a block for every transaction, with the same EVM version and gas price as GoQuorum. */
export async function startChain({
  port = 0,
  flags = ["--hardfork", "berlin", "--gas-price", "0"],
}: ChainOptions = {}): Promise<Chain> {
  const system = process.arch === "arm64" ? "linux-arm64" : "linux-amd64";
  const program = createRequire(import.meta.url).resolve(`@foundry-rs/anvil-${system}/bin/anvil`);
  const args = ["--port", `${port}`, ...flags, "--chain-id", "1337"];
  const child = spawn(program, args, { stdio: ["ignore", "pipe", "inherit"] });
  const url = `http://${await addressOf(child)}`;
  return {
    url,
    async call(method, ...params) {
      const body = JSON.stringify({ jsonrpc: "2.0", id: 1, method, params });
      const response = await fetch(url, { method: "POST", headers: { "content-type": "application/json" }, body });
      const { result, error } = (await response.json()) as { result?: unknown; error?: { message: string } };
      if (error !== undefined) throw new Error(`${method}: ${error.message}`);
      return result;
    },
    async stop() {
      const exited = once(child, "exit");
      child.kill("SIGKILL");
      await exited;
    },
  };
}

async function addressOf(child: ChildProcess): Promise<string> {
  const { stdout } = child;
  if (stdout === null) throw new Error("the chain has no output");
  for await (const line of createInterface({ input: stdout })) {
    const address = /^Listening on (\S+)/.exec(line)?.[1];
    if (address === undefined) continue;
    stdout.resume(); // Discard the log lines that Anvil prints for every block.
    return address;
  }
  throw new Error("the chain exited before it started listening");
}
