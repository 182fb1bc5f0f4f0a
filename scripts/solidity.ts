import { readFile } from "node:fs/promises";
import { basename } from "node:path";
import { Interface } from "ethers/abi";
import solc from "solc";
import { z } from "zod";

const outputSchema = z.object({
  errors: z.array(z.object({ severity: z.string(), formattedMessage: z.string() })).default([]),
  contracts: z.record(
    z.string(),
    z.record(
      z.string(),
      z.object({
        abi: z.array(z.unknown()),
        evm: z.object({
          bytecode: z.object({ object: z.string() }),
          deployedBytecode: z.object({ object: z.string() }),
        }),
      }),
    ),
  ),
});

/** A warning that the compiler emits for every contract that targets this EVM version. */
const oldEvmWarning = /Support for EVM versions older than london is deprecated/;

/**
 * Compiles the contract that has the same name as its Solidity file. The target is the Berlin EVM, because GoQuorum
 * 22.7 does not support PUSH0.
 *
 * @returns The artifact as JSON text: the compiler version, the ABI in ethers' human-readable format, and the creation
 * and runtime bytecode in hex without 0x
 * @throws Error with all compiler messages, if there are any errors or warnings
 */
export async function compileContract(file: string): Promise<string> {
  const source = basename(file);
  const input = {
    language: "Solidity",
    sources: { [source]: { content: await readFile(file, "utf8") } },
    settings: {
      evmVersion: "berlin",
      optimizer: { enabled: true, runs: 200 },
      metadata: { bytecodeHash: "none" },
      outputSelection: { "*": { "*": ["abi", "evm.bytecode.object", "evm.deployedBytecode.object"] } },
    },
  };
  const { errors, contracts } = outputSchema.parse(JSON.parse(solc.compile(JSON.stringify(input))));
  const messages = errors.map(({ formattedMessage }) => formattedMessage).filter((text) => !oldEvmWarning.test(text));
  if (messages.length > 0) throw new Error(messages.join("\n"));
  const contract = contracts[source]?.[basename(file, ".sol")];
  if (contract === undefined) throw new Error(`${file} holds no contract of its name`);
  const artifact = {
    compiler: `solc ${solc.version()}`,
    abi: new Interface(JSON.stringify(contract.abi)).format(),
    bytecode: contract.evm.bytecode.object,
    deployedBytecode: contract.evm.deployedBytecode.object,
  };
  return `${JSON.stringify(artifact, null, 2)}\n`;
}
