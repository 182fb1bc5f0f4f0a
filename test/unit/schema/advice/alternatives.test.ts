import { expect, test } from "vitest";
import { loadExperiment } from "../../../../schema/load.ts";

const fault = (fields: string) => ({ faults: `[{at: 5s, target: {ordinals: [0]}, ${fields}}]` });
const stages = (second: string) => ({ "workload.arrival": `{stages: [{users: 4, for: 5s}, ${second}]}` });

test.each([
  [
    fault("kind: memory, for: 5s"),
    /faults\[0\]\.for: unknown key "for" with kind: memory\. Write one of name, at, repeat, kind, target, container, or/,
  ],
  [
    fault("kind: slow, for: 5s, cpus: 1"),
    /unknown key "cpus"\. Write one of name, at, repeat, for, cpu, kind, target, container, or/,
  ],
  [
    fault("kind: slow, for: 5s, cpu: 50m, offset: 1s"),
    /unknown key "offset" with kind: slow\. Write one of name, at, repeat, for, cpu, kind,/,
  ],
  [fault("kind: slow, cpu: 50m"), /it is missing\. Write for: 20s\.$/],
  [fault("kind: pause, for: 30s"), /out of range, which is 2s to 20s/],
  [fault("kind: pause, for: 10ms"), /out of range, which is 2s to 20s/],
  [{ "workload.phases": "{warmup: 1s, measure: 50s, cooldown: 1s, x: 1}" }, /unknown key "x"\. Leave it out\.$/],
  [{ faults: "[{at: 5s, kind: kill, target: {ordinals: [null]}}]" }, /it is empty\. Write 0 to 9999\.$/],
  [fault("kind: crash"), /kill.*pause.*partition/],
  [stages("{to: 0, for: 5s}"), /stages\[1\]\.to: 0 is out of range\. Write 1 to 10000, or/],
  [stages("{to: 9/s, for: 5s}"), /stages\[1\]\.to: "9\/s" is not a whole number\. Write 1 to 10000\.$/],
])("for %j, suggests a fix for the union variant that the user wrote", async (changes, message) => {
  await expect(loadExperiment("examples/kv.yaml", changes)).rejects.toThrow(message);
});
