import { expect, test } from "vitest";
import { parseDeployedObjects } from "../../../components/kubernetes/deployed.ts";
import { planDeployment } from "../../../components/plan.ts";
import { setupSecrets } from "../../../schema/network/setup.ts";
import { targetTraits } from "../../../targets/registry.ts";
import { experimentWith, rendered } from "../../support/custom-startup.ts";
import { savedFile } from "../../support/saved-files.ts";

const commands = { setup: { command: ["init"] }, afterStart: { command: ["deploy"] } };

test("a saved network runs no command again, and resolves its former host names", async () => {
  const { objects, pod } = await rendered({ ...commands, from: await savedFile({ secrets: setupSecrets }) });
  expect(objects.filter(({ kind }) => kind === "Job")).toEqual([]);
  expect(pod("member-full-node")?.hostAliases?.[1]?.hostnames).toEqual([
    "member-1.member.orrery-original.svc.cluster.local",
  ]);
});

test("under its own name, it has the pods of the original", async () => {
  const from = await savedFile({ secrets: setupSecrets, manifest: { names: ["x"] } });
  expect((await rendered({ ...commands, from })).pod("member")).toEqual((await rendered(commands)).pod("member"));
});

test("any other origin than the deployed one counts as a loss of data", async () => {
  const traits = await targetTraits("local");
  const origins = [
    {},
    { from: await savedFile() },
    { from: await savedFile({ manifest: { generation: 2 } }) },
    { volume: { path: "/data", from: "/export" } },
  ];
  for (const before of origins) {
    const deployed = parseDeployedObjects((await rendered(before)).objects);
    const outcomes = origins.map(
      (after) => planDeployment({ experiment: experimentWith(after) }, traits, deployed).changes[0]?.outcome,
    );
    expect(outcomes).toEqual(origins.map((after) => (after === before ? undefined : "lost")));
  }
});
