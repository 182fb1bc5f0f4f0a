import { expect, test } from "vitest";
import { eksModule } from "../../../eks/connection.ts";
import { forgetPublishedImages, recordPublishedImages, requirePublishedImages } from "../../../eks/published-images.ts";
import { contentTag } from "../../../images/archives.ts";
import { fakeHome } from "../../support/stubs/fake-pulumi.ts";

const options = { region: "eu-west-1" };
const referenceOf = (tag: string): string => `registry.invalid/orrery/kv:${tag}@sha256:0`;
const check = (images = {}) => requirePublishedImages(eksModule.complete({ images, options }), ["kv", "shell"]);

async function publish(tag: string): Promise<void> {
  await fakeHome();
  await recordPublishedImages({ options }, { architecture: "arm64", references: { kv: referenceOf(tag) } });
}

test("a published image is used for its cluster until that is deleted", async () => {
  await publish(await contentTag("kv", "arm64"));
  await check();
  expect(eksModule.complete({ images: {}, options: { ...options, cluster: "other" } }).images).toEqual({});
  await forgetPublishedImages({ options });
  await expect(check()).rejects.toThrow(/images of this machine: kv\..*orrery eks up/s);
});

test("a published image is refused once its sources have changed, unless the user names another one", async () => {
  await publish("0123456789ab");
  await expect(check()).rejects.toThrow("have changed since they were published: kv.");
  await check({ kv: referenceOf("mine") });
});
