import { afterEach, expect, test } from "vitest";
import { wrapperFor } from "../../../../toolchain/install/wrappers.ts";

const arch = Object.getOwnPropertyDescriptor(process, "arch") ?? {};
afterEach(() => void Object.defineProperty(process, "arch", arch));

test.each([
  ["arm64", /^export ETCD_UNSUPPORTED_ARCH='arm64'$/m],
  ["x64", undefined],
])(
  "sets ETCD_UNSUPPORTED_ARCH for the distribution's etcd only if the architecture needs it (%s)",
  async (value, line) => {
    Object.defineProperty(process, "arch", { ...arch, value });
    const unpacked = { tool: "etcd", root: "/", path: "bin/sh", libraries: [] };
    const wrapper = await wrapperFor(unpacked);
    if (line === undefined) expect(wrapper).toBeUndefined();
    else expect(wrapper).toMatch(line);
  },
);
