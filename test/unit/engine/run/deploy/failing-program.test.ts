import type { CoreV1Event, V1ContainerState, V1ContainerStateTerminated, V1Pod } from "@kubernetes/client-node";
import { expect, test } from "vitest";
import { failedSetupText } from "../../../../../engine/run/deploy/failed-setup.ts";
import { failingProgramText } from "../../../../../engine/run/deploy/failing-program.ts";
import { listeningProblem } from "../../../../../engine/run/deploy/listening.ts";

const image = "registry.test/node:1";

function pod(
  restartCount: number,
  state: V1ContainerState = { waiting: { reason: "CrashLoopBackOff" } },
  termination: Partial<V1ContainerStateTerminated> = {},
): V1Pod {
  const lastState = { terminated: { exitCode: 2, finishedAt: new Date(60_000), ...termination } };
  const container = { name: "member", image, imageID: "", ready: false, restartCount, state, lastState };
  return {
    metadata: { name: "member-0", uid: "1" },
    spec: { containers: [{ name: "member", image }] },
    status: { containerStatuses: [container] },
  };
}

const textFor = (
  log: string,
  pods = [pod(5)],
  deployedImage = image,
  { warnings = [] as readonly CoreV1Event[], beganAtMs = 0, minutes = 0 } = {},
) =>
  failingProgramText(
    {
      log: async () => log,
      run: async () => {
        throw new Error("forbidden");
      },
    },
    { pods, warnings, beganAtMs },
    new Set([deployedImage]),
    minutes * 60_000,
  );

test("reports a crash-looping program with its last log lines and a suggested fix", async () => {
  expect(await textFor("unknown flag: --peer\nusage: node")).toBe(
    [
      "member-0 does not start: its program (registry.test/node:1) exited 5 times with exit code 2.",
      ...["  | unknown flag: --peer", "  | usage: node", "  Fix its settings. Then run the command again."],
    ].join("\n"),
  );
  expect(await textFor("open /var/run/x: Read-only file system")).toContain("readOnlyRootFilesystem: false");
  expect(await textFor("mkdir: Permission denied")).toContain("runAsUser: 0");
  expect(await textFor("exec /app/run.sh: no such file or directory")).toContain("interpreter");
});

test("suggests waiting for peers after a failed lookup, unless the pod already does", async () => {
  const log = "lookup member-1.member on 10.0.0.10:53: no such host";
  expect(await textFor(log)).toContain("network.waitForPeers: true");
  const spec = { containers: [{ name: "member", image }], initContainers: [{ name: "orrery-start" }] };
  expect(await textFor(log, [{ ...pod(5), spec }])).not.toContain("waitForPeers");
});

test("names the failing container if it is not the pod's first container", async () => {
  const containers = ["execution", "member"].map((name) => ({ name, image }));
  expect(await textFor("", [{ ...pod(5), spec: { containers } }])).toContain(`(${image} in container member) exited`);
});

test("ignores up to four restarts, and crashes from an earlier deployment", async () => {
  expect(await textFor("", [pod(4)])).toBeUndefined();
  expect(await textFor("", [pod(9)], "registry.test/node:2")).toBeUndefined();
  expect(await textFor("", [pod(9)], image, { beganAtMs: 61_000 })).toBeUndefined();
});

test("reports a program that is not ready after 8 minutes, with its last log lines", async () => {
  const running = pod(0, { running: { startedAt: new Date(0) } });
  const failure = (message: string, container = "member"): CoreV1Event => ({
    metadata: {},
    involvedObject: { uid: "1", fieldPath: `spec.containers{${container}}` },
    reason: "Unhealthy",
    message,
    lastTimestamp: new Date(25_000), // Kubernetes drops later repetitions of the event.
  });
  const warnings = [failure("Readiness probe failed: dial tcp 10.0.0.7:8080: connect: connection refused")];
  expect(await textFor("serving at :9090", [running], image, { warnings, minutes: 9 })).toMatch(
    /runs, but has not become ready in 8 minutes.*10\.0\.0\.7:8080.*refused\.\n {2}\| serving at :9090\n.*ports/,
  );
  expect(await textFor("", [running], image, { warnings, minutes: 7 })).toBeUndefined();
  // The probe failure predates this deployment.
  expect(await textFor("", [running], image, { warnings, minutes: 9, beganAtMs: 120_000 })).toBeUndefined();
  const sidecarWarnings = [failure("Readiness probe failed: status 503", "sidecar")];
  expect(await textFor("", [running], image, { warnings: sidecarWarnings, minutes: 9 })).toBeUndefined();
});

test("attributes repeated container start timeouts to an overloaded node, not to the command", async () => {
  const message = "runc create failed: namespace path: lstat /proc/0/ns/ipc: no such file or directory";
  const textAfterRestarts = (times: number) => textFor("", [pod(times, undefined, { reason: "StartError", message })]);
  expect(await textAfterRestarts(1)).toBeUndefined();
  expect(await textAfterRestarts(5)).toMatch(/timed out while starting\.\n {2}The node is overloaded/);
});

test("reports a missing executable immediately, and distinguishes OOM kills, external kills and exit code 0", async () => {
  const message =
    'failed to create containerd task: runc create failed: exec: "nod": executable file not found in $PATH: unknown';
  const missing = pod(1, undefined, { reason: "StartError", exitCode: 128, message });
  const report = await textFor("", [missing]);
  expect(report).toMatch(
    /cannot be started: exec: "nod": executable file not found in \$PATH\.\n {2}The image does not contain nod\./,
  );
  expect(
    await textFor("", [pod(1, undefined, { reason: "StartError", message: "too many open files" })]),
  ).toBeUndefined();
  expect(await textFor("", [pod(5, undefined, { reason: "OOMKilled", exitCode: 137 })])).toMatch(
    /exceeded its memory limit.*137[\s\S]*`memory`/,
  );
  expect(await textFor("", [pod(5, undefined, { exitCode: 137 })])).toMatch(
    /killed 5 times by an external signal.*137[\s\S]*Check/,
  );
  expect(await textFor("", [pod(5, undefined, { exitCode: 0 })])).toMatch(/exit code 0[\s\S]*foreground/);
});

const socket = (address: string, port: number, state = "0A") =>
  `   1: ${address}:${port.toString(16).toUpperCase().padStart(4, "0")} 00000000:0000 ${state} 00000000:00000000 00:00000000\n`;

test.each([
  [socket("0100007F", 8080), /8080 of 127\.0\.0\.1 only/],
  [socket("00000000000000000000000001000000", 8080), /8080 of 127\.0\.0\.1 only/],
  [socket("0100007F", 8080) + socket("00000000000000000000000000000000", 8080), /fix `ready`/],
  [socket("00000000", 9090) + socket("00000000", 8080, "01"), /listens on 9090, not on 8080.*`ports`/],
  ["", /listens on no port: make it listen on 8080/],
])("diagnoses the listening address and port from the socket table %j", (sockets, text) => {
  expect(listeningProblem(sockets, 8080)).toMatch(text);
});

test("a sidecar or init container that keeps crashing is reported, and an init container that completed is not", async () => {
  const asInit = ({ metadata = {}, status }: V1Pod, settings: object = {}): V1Pod[] => [
    {
      metadata,
      spec: { containers: [], initContainers: [{ name: "member", image, ...settings }] },
      status: { initContainerStatuses: status?.containerStatuses ?? [] },
    },
  ];
  expect(await textFor("panic", asInit(pod(5), { restartPolicy: "Always" }))).toContain("exited 5 times");
  expect(await textFor("panic", asInit(pod(5)))).toContain("exited 5 times");
  expect(
    await textFor("", asInit(pod(5, { terminated: { exitCode: 0, finishedAt: new Date(60_000) } }))),
  ).toBeUndefined();
});

test.each([
  ['exec: "sh": executable file not found in $PATH', "The image does not contain the shell sh."],
  ['exec: "/bin/bash": stat /bin/bash: no such file or directory', "The image does not contain the shell /bin/bash."],
  ['exec: "/run.sh": stat /run.sh: no such file or directory', "The image does not contain /run.sh."],
  ['exec: "/node": permission denied', "must be a program that the image's user can execute"],
])("suggests a specific fix for the start error %s", async (message, advice) => {
  expect(await textFor("", [pod(1, undefined, { reason: "StartError", message })])).toContain(advice);
});

test("suggests setup.image if the image does not contain the setup command", async () => {
  const message = 'runc create failed: exec: "sh": executable file not found in $PATH: unknown';
  const metadata = { name: "setup-x", labels: { "app.kubernetes.io/name": "setup" } };
  const setup = { ...pod(0, undefined, { reason: "StartError", message }), metadata };
  const access = { log: async () => "", run: async () => "" };
  expect(await failedSetupText(access, [setup], 0)).toContain("The image does not contain sh. Set `setup.image`");
});

function jobPod(job: string, container: string, state: V1ContainerState): V1Pod {
  const status = { name: container, image, imageID: "", ready: false, restartCount: 0, state };
  return {
    metadata: {
      labels: { "app.kubernetes.io/name": job },
      annotations: { "orrery.dev/timeout-seconds": "60" },
      creationTimestamp: new Date(1_000),
    },
    spec: { initContainers: ["folders", "step-0", "step-1"].map((name) => ({ name, image })), containers: [] },
    status: container.startsWith("step") ? { initContainerStatuses: [status] } : { containerStatuses: [status] },
  };
}
const jobAccess = { log: async () => "the output", run: async () => "" };
const failed = { terminated: { exitCode: 1, finishedAt: new Date(2_000), message: "member-0 was late\n" } };

test.each([
  ["setup", "step-1", /^network\.setup\.steps\[1\] failed: .*exit code 1\.\s+\| the output/],
  ["setup", "orrery-await", /^the check of the start time failed: member-0 was late$/],
  ["after-start", "after-start", /^network\.afterStart failed: .*exit code 1\.\s+\| the output/],
])(
  "reports a failure of the Job %s in container %s, unless it predates the deployment",
  async (job, container, text) => {
    const pods = [jobPod("setup", "orrery-store", { running: {} }), jobPod(job, container, failed)];
    expect(await failedSetupText(jobAccess, pods, 0)).toMatch(text);
    expect(await failedSetupText(jobAccess, pods, 3_000)).toBeUndefined();
  },
);

test("a running afterStart command is reported only after its timeout", async () => {
  const pods = [jobPod("after-start", "after-start", { running: {} })];
  expect(await failedSetupText(jobAccess, pods, 0, 30_000)).toBeUndefined();
  expect(await failedSetupText(jobAccess, pods, 0, 61_000)).toMatch(
    /in 60 s\.\s+\| the output\s+.*afterStart\.timeout/,
  );
});
