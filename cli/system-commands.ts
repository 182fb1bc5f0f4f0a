/** The system-specific entries of the command list in cli/command-list.ts. */
export const systemCommands = {
  "kv [options] <experiment> [command...]": "send a command to a deployed key-value store, or open a prompt",
};
