import { expect, test } from "vitest";
import { parseMainProcesses } from "../../../../../workloads/conductor/faults/main-processes.ts";

const none = "0000000000000000";

test.each([
  ["a handler", `${none} 0000000000004002 do_epoll_wait node`, true],
  ["the signal blocked for a signalfd", `0000000000004000 ${none} do_poll node`, true],
  ["a wait for signals", `${none} ${none} do_sigtimedwait.isra.0 supervisor`, true],
  ["the name of an init program", `${none} ${none} 0 tini`, true],
  ["handlers for other signals only", `${none} 0000000000010002 do_wait sh`, false],
])("a main process with %s", (_, fields, handlesSigterm) => {
  expect(parseMainProcesses(`member 7 0 ${fields}`)).toMatchObject([{ handlesSigterm }]);
});

test("the main process of each container is the first that the runtime started", () => {
  const output = [
    `member 100 0 ${none} ${none} do_wait probe.sh`,
    `member 7 0 ${none} ${none} do_wait start node`,
    `member 9 7 ${none} 0000000000004000 do_epoll_wait geth`,
    `signer 20 0 ${none} 0000000000004000 do_epoll_wait clef`,
  ];
  expect(parseMainProcesses(output.join("\n"))).toEqual([
    { container: "member", name: "start node", handlesSigterm: false, child: "geth" },
    { container: "signer", name: "clef", handlesSigterm: true },
  ]);
});
