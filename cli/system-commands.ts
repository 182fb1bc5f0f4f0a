/** Entries of verbs.ts for system-specific commands. */
export const systemVerbs = {
  "kv [options] <experiment> [command...]": "send a command to a deployed key-value store, or open a prompt",
};
