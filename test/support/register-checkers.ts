import { registerBuiltInCheckers } from "../../checkers/index.ts";

// Test files call the code below the entry points, which would register the checkers.
registerBuiltInCheckers();
