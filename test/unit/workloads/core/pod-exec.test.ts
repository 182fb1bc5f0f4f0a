import fc from "fast-check";
import { expect, test } from "vitest";
import { podShell } from "../../../../schema/run/spec.ts";
import { channels, execInPod } from "../../../../workloads/core/pod-exec.ts";

/** Runs a command whose whole output is needed, against a server that sends these messages and then reports success. */
async function receive(messagesFor: (marker: string) => [channel: number, text: string][]) {
  let output = "";
  const onOutput = (_: string, bytes: Buffer): void => {
    output += bytes;
  };
  const request = {
    ...podShell,
    namespace: "a",
    pod: "b",
    needsAllOutput: true,
    onOutput,
    signal: new AbortController().signal,
  };
  const end = await execInPod(request, async (path) => {
    const socket = new EventTarget();
    const marker = new URLSearchParams(path).getAll("command")[4] ?? "";
    setImmediate(() => {
      for (const [channel, text] of [...messagesFor(marker), [channels.status, '{"status":"Success"}'] as const])
        socket.dispatchEvent(
          new MessageEvent("message", { data: Buffer.from(`${String.fromCharCode(channel)}${text}`) }),
        );
    });
    return socket as never;
  });
  return { end, output };
}

test("the output and the exit code arrive unchanged, however the messages divide them", async () => {
  const outputs = fc.string({ unit: fc.constantFrom("a", "0", "\x1e") });
  await fc.assert(
    fc.asyncProperty(outputs, fc.integer({ min: 1, max: 60 }), async (output, size) => {
      const result = await receive((marker) => [
        ...(`${output}${marker}007`.match(new RegExp(`.{1,${size}}`, "g")) ?? []).map((text): [number, string] => [
          channels.stdout,
          text,
        ]),
        [channels.stderr, `${marker}007`],
      ]);
      expect(result).toEqual({ end: { kind: "exited", code: 7 }, output });
    }),
  );
});

test("output that lacks its end is never a success", async () => {
  const { end } = await receive((marker) => [
    [channels.stdout, "half of an archive"],
    [channels.stderr, `${marker}000`],
  ]);
  expect(end).toEqual({ kind: "disconnected" });
});
