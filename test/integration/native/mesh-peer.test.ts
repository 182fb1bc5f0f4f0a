import { test } from "vitest";
import { cargoTest } from "../../support/native-tests.ts";

test("nodes/mesh passes cargo test", cargoTest("mesh"));
