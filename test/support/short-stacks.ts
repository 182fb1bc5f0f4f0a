// Pulumi captures a stack trace for every promise. With vitest's settings, that takes a third of the time of a rendering.
// Source maps are not needed, because Node.js keeps all positions when it strips types.
Error.stackTraceLimit = 8;
process.setSourceMapsEnabled(false);
