/**
 * Generates EVM programs from random steps. Each step adds its result to a digest. The digest is written to storage, so
 * that a difference between implementations reaches the state root, and is returned, so that `eth_call` shows it.
 * Values that depend on the block or on the caller go to a second digest, which is only stored.
 *
 * A program never sends value to its caller, so that the ledger can follow the load's accounts without executing it.
 */
import { Assembler, creationCodeOf, type Expression, type Opcode, wordBytes } from "./assembler.ts";
import { arenaBytes, type Operands } from "./operands.ts";

/** The memory above the arena. Each digest is followed by a word for the value that is added to it. */
const memory = {
  digest: arenaBytes + wordBytes,
  contextDigest: arenaBytes + 3 * wordBytes,
  address: arenaBytes + 5 * wordBytes,
  buffer: arenaBytes + 6 * wordBytes,
};
/** The gas for a contract creation through the factory. */
const factoryGas = 250_000;
/** The selector of Solidity's `Error(string)`, which some clients decode. */
const errorSelector = 0x08c379a0n << 224n;

const unaryOpcodes = ["ISZERO", "NOT", "CALLDATALOAD"] as const;
// biome-ignore format: a table
const binaryOpcodes = [
  "ADD", "MUL", "SUB", "DIV", "SDIV", "MOD", "SMOD", "EXP", "SIGNEXTEND",
  "LT", "GT", "SLT", "SGT", "EQ", "AND", "OR", "XOR", "BYTE", "SHL", "SHR", "SAR",
] as const;
const ternaryOpcodes = ["ADDMOD", "MULMOD"] as const;
const machineOpcodes = ["GAS", "PC", "MSIZE", "CODESIZE", "CALLDATASIZE", "CALLVALUE", "RETURNDATASIZE"] as const;
// biome-ignore format: a table
const contextOpcodes = [
  "ADDRESS", "ORIGIN", "CALLER", "GASPRICE", "COINBASE", "TIMESTAMP", "NUMBER", "PREVRANDAO", "GASLIMIT",
] as const;

/** Contracts at fixed addresses that any program may create, call and destroy. They carry state between transactions. */
export interface SharedContracts {
  readonly factory: bigint;
  readonly contracts: readonly { readonly address: bigint; readonly creationCode: Uint8Array }[];
}

interface ProgramOptions {
  /** The number of further levels of contracts that the program may create. */
  readonly depth: number;
  readonly steps: number;
  /** The probability that the program ends in another way than by returning its digest. */
  readonly oddEnding: number;
  readonly shared?: SharedContracts | undefined;
  /** Multiplies the gas of calls, on a chain where execution costs more. The default is 1. */
  readonly gasFactor?: number;
}

export const generateProgram = (draw: Operands, options: ProgramOptions): Uint8Array =>
  new ProgramGenerator(draw, options).generate();

class ProgramGenerator {
  readonly #draw: Operands;
  readonly #options: ProgramOptions;
  readonly #gasFactor: number;
  readonly #code = new Assembler();

  constructor(draw: Operands, options: ProgramOptions) {
    this.#draw = draw;
    this.#options = options;
    this.#gasFactor = options.gasFactor ?? 1;
  }

  generate(): Uint8Array {
    const draw = this.#draw;
    const { depth, steps, shared, oddEnding } = this.#options;
    // An older chain aborts at the first newer instruction, so most programs have none.
    const usesNewOpcodes = draw.chance(0.15);
    for (let at = 0; at < arenaBytes; at += wordBytes)
      if (draw.chance(0.7)) this.#code.emit(["MSTORE", at, draw.word()]);
    for (let step = 0; step < steps; step += 1) {
      draw.weighted([
        [6, () => this.#calculate()],
        [3, () => this.#changeMemory()],
        [2, () => this.#useStorage()],
        [1, () => this.#log()],
        [2, () => this.#inspect()],
        [6, () => this.#call(draw.precompile())],
        [1, () => this.#call(this.#anyAddress())],
        [depth > 0 ? 2 : 0, () => this.#callNewContract()],
        [shared ? 2 : 0, () => shared && this.#callSharedContract(shared)],
        [usesNewOpcodes ? 5 : 0, () => this.#useNewOpcode()],
      ])();
    }
    this.#record(["KECCAK256", 0, arenaBytes]);
    // A static call must not write, so some inner programs only return their digest.
    if (depth > 1 || draw.chance(0.6))
      this.#code.emit(["SSTORE", 0, ["MLOAD", memory.digest]], ["SSTORE", 1, ["MLOAD", memory.contextDigest]]);
    if (draw.chance(oddEnding)) this.#endOddly();
    // The leading zero makes the digest valid as the code of a contract.
    else this.#code.emit(["RETURN", memory.digest - 1, wordBytes + 1]);
    return this.#code.code;
  }

  #record(value: Expression, digest = memory.digest): void {
    this.#code.emit(["MSTORE", digest + wordBytes, value], ["MSTORE", digest, ["KECCAK256", digest, 2 * wordBytes]]);
  }

  #calculate(): void {
    const draw = this.#draw;
    const [opcodes, operands] = draw.weighted<readonly [readonly Opcode[], number]>([
      [1, [unaryOpcodes, 1]],
      [8, [binaryOpcodes, 2]],
      [2, [ternaryOpcodes, 3]],
    ]);
    for (let round = 0; round < 3; round += 1)
      this.#record([draw.oneOf(opcodes), ...Array.from({ length: operands }, () => draw.word())]);
  }

  #changeMemory(): void {
    const draw = this.#draw;
    const [offset, size] = draw.region();
    const source = draw.chance(0.5) ? draw.offset() : draw.word();
    this.#code.emit(
      draw.oneOf<Expression>([
        ["MSTORE", draw.offset(), draw.word()],
        ["MSTORE8", draw.offset(), draw.word()],
        [draw.oneOf(["CODECOPY", "CALLDATACOPY"]), offset, source, size],
        ["EXTCODECOPY", this.#anyAddress(), offset, source, size],
      ]),
    );
  }

  /** The cost and the refund of a write depend on the original, the current and the new value. */
  #useStorage(): void {
    const slot = 2 + this.#draw.below(2);
    this.#record(["SLOAD", slot]);
    for (let writes = 1 + this.#draw.below(3); writes > 0; writes -= 1)
      this.#code.emit(["SSTORE", slot, this.#draw.below(3)]);
  }

  #log(): void {
    const topics = Array.from({ length: this.#draw.below(5) }, () => this.#draw.word());
    this.#code.emit([`LOG${topics.length}` as Opcode, ...this.#draw.region(), ...topics]);
  }

  #inspect(): void {
    const draw = this.#draw;
    this.#record([draw.oneOf(["BALANCE", "EXTCODESIZE", "EXTCODEHASH"]), this.#anyAddress()]);
    this.#record([draw.oneOf(machineOpcodes)]);
    const blockHash: Expression = ["BLOCKHASH", ["SUB", ["NUMBER"], draw.oneOf([0, 1, 256, 257])]];
    this.#record(draw.chance(0.2) ? blockHash : [draw.oneOf(contextOpcodes)], memory.contextDigest);
  }

  #useNewOpcode(): void {
    const draw = this.#draw;
    draw.oneOf([
      () => this.#record(["PUSH0"]),
      () => this.#record(["CLZ", draw.word()]),
      () => this.#record(["TLOAD", draw.below(2)]),
      () => this.#code.emit(["TSTORE", draw.below(2), draw.word()]),
      () => this.#code.emit(["MCOPY", draw.offset(), draw.offset(), draw.below(arenaBytes / 2)]),
      () => this.#record(["BLOBHASH", draw.word()], memory.contextDigest),
      () => this.#record([draw.oneOf(["BASEFEE", "BLOBBASEFEE", "CHAINID", "SELFBALANCE"])], memory.contextDigest),
    ])();
  }

  /** The regions for input and output often overlap, and memory may change before the returned data is read. */
  #call(address: Expression): void {
    const draw = this.#draw;
    const kind = draw.oneOf(["CALL", "CALL", "STATICCALL", "DELEGATECALL", "CALLCODE"]);
    const gas = draw.weighted<Expression>([
      [16, this.#gasFactor * draw.oneOf([20_000, 60_000, 100_000])],
      [3, draw.oneOf([0, 1, 700, 2_300])],
      [1, draw.word()],
    ]);
    const value = kind === "CALL" || kind === "CALLCODE" ? [this.#value()] : [];
    this.#record([kind, gas, address, ...value, ...draw.region(), ...draw.region()]);
    if (draw.chance(0.5)) this.#changeMemory();
    this.#code.emit(["RETURNDATACOPY", memory.buffer, 0, ["RETURNDATASIZE"]]);
    this.#record(["KECCAK256", memory.buffer, ["RETURNDATASIZE"]]);
  }

  #callNewContract(): void {
    const draw = this.#draw;
    const program = generateProgram(draw, {
      depth: this.#options.depth - 1,
      steps: 1 + draw.below(3),
      oddEnding: 0.5,
      gasFactor: this.#gasFactor,
    });
    // The program is either the code of the contract or its constructor.
    const creationCode = draw.chance(0.8) ? creationCodeOf(program) : program;
    const operands = [this.#value(), memory.buffer, creationCode.length];
    const create: Expression = draw.chance(0.5) ? ["CREATE", ...operands] : ["CREATE2", ...operands, draw.below(2)];
    const address: Expression = ["MLOAD", memory.address];
    this.#code.store(memory.buffer, creationCode).emit(["MSTORE", memory.address, create]);
    this.#record(address, memory.contextDigest);
    for (let calls = 1 + draw.below(2); calls > 0; calls -= 1) this.#call(address);
    this.#record([draw.oneOf(["BALANCE", "EXTCODEHASH"]), address]);
  }

  /** The factory gets no gas if the contract exists, because a collision would use up all of it. */
  #callSharedContract({ factory, contracts }: SharedContracts): void {
    const { address, creationCode } = this.#draw.oneOf(contracts);
    const gas: Expression = ["MUL", this.#gasFactor * factoryGas, ["ISZERO", ["EXTCODESIZE", address]]];
    if (this.#draw.chance(0.7)) {
      this.#code.store(memory.buffer, creationCode);
      this.#record(["CALL", gas, factory, 0, memory.buffer, creationCode.length, 0, 0]);
    }
    for (let calls = 1 + this.#draw.below(2); calls > 0; calls -= 1) this.#call(address);
    this.#record(["BALANCE", address]);
  }

  #endOddly(): void {
    const draw = this.#draw;
    const code = this.#code;
    const revertWithMalformedReason = () =>
      code.emit(
        ["MSTORE", 0, errorSelector],
        ["MSTORE", 4, draw.word()],
        ["MSTORE", 36, draw.word()],
        ["REVERT", 0, 100],
      );
    draw.weighted([
      [4, () => code.emit(["SELFDESTRUCT", draw.chance(0.3) ? ["ADDRESS"] : this.#anyAddress()])],
      [3, () => code.emit(["REVERT", ...draw.region()])],
      [1, revertWithMalformedReason],
      [2, () => code.emit(["RETURN", ...draw.region()])],
      [1, () => code.emit(["STOP"])],
      [1, () => code.loopForever()],
      [
        1,
        () => code.emit(draw.oneOf<Expression>([["INVALID"], ["POP"], ["JUMP", draw.word()], ["MLOAD", draw.word()]])),
      ],
      [1, () => code.emit(["RETURNDATACOPY", 0, draw.word(), draw.below(2)])],
    ])();
  }

  /** Returns no value, a small one, the entire balance, or probably more than that. */
  #value(): Expression {
    return this.#draw.weighted<Expression>([
      [12, 0],
      [2, 1],
      [1, ["BALANCE", ["ADDRESS"]]],
      [1, this.#draw.word()],
    ]);
  }

  /** Returns a precompile, a shared contract, or an address whose key nobody has. */
  #anyAddress(): Expression {
    const { contracts = [] } = this.#options.shared ?? {};
    const shared = contracts.length > 0 ? [this.#draw.oneOf(contracts).address] : [];
    return this.#draw.oneOf([this.#draw.precompile(), this.#draw.word(), ...shared]);
  }
}
