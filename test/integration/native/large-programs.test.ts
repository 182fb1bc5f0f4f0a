import { test } from "vitest";
import { compilerFlags } from "../../../toolchain/install/go-build.ts";
import { tools } from "../../../toolchain/versions.ts";
import { cargoTest, goTest } from "../../support/native-tests.ts";

const clusterPrograms = ["./cmd/network-policy", "./cmd/volume-provisioner"];
const clusterFlags = tools.kubernetes.build.flatMap(compilerFlags);
test("nodes/kv passes cargo test", cargoTest("kv"));
test(
  "the local cluster's network policy controller and volume provisioner pass go test",

  goTest("toolchain", clusterPrograms, clusterFlags),
);
test("nodes/dht passes go test", goTest("nodes/dht", ["."]));
