import { afterAll, vi } from "vitest";

// Test files share a process. A variable that one file stubs would otherwise change what the next file tests or skips.
afterAll(() => void vi.unstubAllEnvs());
