import { test } from "vitest";
import { goTest } from "../../support/native-tests.ts";

test("the Quorum node agent passes go test", goTest("nodes/quorum", ["./agent"]));
