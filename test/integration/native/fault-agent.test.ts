import { test } from "vitest";
import { cargoTest } from "../../support/native-tests.ts";

// These tests run concurrently and race for ports, like those of the suite `process`.
test("nodes/fault-agent passes cargo test", { retry: process.env.CI ? 1 : 0 }, cargoTest("fault-agent"));
