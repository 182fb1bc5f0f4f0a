import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { removeStack } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { describeExtended } from "../support/extended.ts";
import { runExperiment } from "../support/run-experiment.ts";
import { expectVerdict } from "../support/verdict.ts";

/** An HTTP server that responds to `GET /` directly, and forwards `GET /<host:port>/<rest>` to that host. */
const proxy = `import http.server, sys, urllib.request
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        status = 200
        try:
            if self.path != "/":
                urllib.request.urlopen("http:/" + self.path, timeout=0.5).close()
        except OSError:
            status = 502
        self.send_response(status)
        self.send_header("Content-Length", "0")
        self.end_headers()
    def log_message(self, *_):
        pass
http.server.ThreadingHTTPServer(("", int(sys.argv[1])), Handler).serve_forever()
`;

const program = (port: number): string =>
  `command: [python3, /proxy.py, "${port}"], files: {/proxy.py: !file proxy.py}, cpu: 100m, memory: 64Mi`;

/** Runs an experiment on a new network, and returns the result and the text of its report. */
async function run(name: string, sections: string) {
  const env = cluster.environment();
  const folder = await mkdtemp(join(tmpdir(), "orrery-roles-"));
  const file = join(folder, "experiment.yaml");
  await writeFile(file, `schema: orrery/v1\nname: ${name}\n${sections}`);
  await writeFile(join(folder, "proxy.py"), proxy);
  onTestFinished(async () => {
    await removeStack(file, env);
    await rm(folder, { recursive: true, force: true });
  });
  const result = await runExperiment([file, "--results", folder], env);
  return { ...result, report: await readFile(join(folder, name, result.summary.run, "report.html"), "utf8") };
}

describe.skipIf(!cluster.available)("members behind a gateway or relay group", () => {
  test("requests through the gateway fail while a backend container is down, and while the backend is partitioned from the gateway", async () => {
    const result = await run(
      `roles-${process.pid}`,
      `network: {
  system: custom, image: {packages: [python3]}, replicas: 2, ports: {http: 8080}, ${program(8080)},
  containers: {store: {ports: {store: 8081}, ${program(8081)}}},
  groups: {gateway: {relays: true, ports: {http: 8080}, ${program(8080)}}},
  operations: {get: {to: gateway, get: "/member-0.member:8080/127.0.0.1:8081/"}}
  }
workload: {operations: {get: 1}, arrival: {rate: 10/s}, phases: {warmup: 1s, measure: 24s}, timeout: 1s}
faults:
  - {at: 1s, for: 4s, kind: partition, links: {isolate: {ordinals: [0]}}}
  - {at: 11s, for: 3s, kind: kill, container: store, target: {ordinals: [0]}}
objectives:
  - {metric: success_ratio, min: 0.3}
`,
    );
    expectVerdict(result, "pass");
    const [partition, kill] = result.summary.faults;
    expect(partition?.relayGroups).toBeUndefined();
    expect(partition?.linkGroups?.to).toEqual(["member-1", "member-gateway-0"]);
    expect(partition?.meanwhile?.failed).toBeGreaterThan(20);
    expect(kill).toMatchObject({ applied: true, container: "store" });
    expect(kill?.meanwhile?.failed).toBeGreaterThan(10);
    expect(result.stderr).not.toContain("neither side");
  });

  describeExtended("a relay on neither side of a partition", () => {
    test("forwards traffic between the two sides, and the run warns that the partition may not have separated them", async () => {
      const result = await run(
        `relay-${process.pid}`,
        `network: {
  system: custom, image: {packages: [python3]}, replicas: 2, ports: {http: 8080}, ${program(8080)},
  groups: {relay: {ports: {http: 8080}, ${program(8080)}}},
  operations: {get: {get: "/member-relay-0.member-relay:8080/member-0.member:8080/"}}
  }
workload: {operations: {get: 1}, arrival: {rate: 10/s}, phases: {warmup: 1s, measure: 8s}}
faults:
  - {at: 1s, for: 4s, kind: partition, links: {isolate: {ordinals: [0]}}}
`,
      );
      expectVerdict(result, "pass");
      const [partition] = result.summary.faults;
      // The partition blocks direct traffic, but member 1 still reaches member 0 through the relay.
      expect(partition?.measured).toMatchObject([{ aspect: "cut", state: "as asked" }]);
      expect(partition?.meanwhile).toMatchObject({ failed: 0 });
      expect(partition?.relayGroups).toEqual(["relay"]);
      expect(result.stderr).toContain("the group relay has pods on neither side");
      expect(result.summary.warnings.map(({ text }) => text).join("\n")).toContain("may not have separated its sides");
      expect(result.report).toContain("may be bridged");
    });
  });
});
