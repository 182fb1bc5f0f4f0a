/** A user's steps in a sequence, and the generator of random sequences. */

import { uniformRandom } from "../random.ts";

/**
 * The values of each setting, starting with the initial one. `bad` fails every run, `no-install` fails on a volume that it
 * has initialized, and `damages` passes but makes later builds fail on its data.
 */
const choices = {
  build: ["good", "good-2", "bad", "bad", "no-install", "damages"],
  /** The build to which the run upgrades the members. */
  candidate: ["none", "good", "good-2", "bad"],
  /** The source of the images: files that Orrery builds, or tags that never change their names. */
  source: ["files", "tag"],
  /** The content of a mounted file. */
  file: ["good", "good-2", "bad"],
  /** The code of the project's checker. */
  checker: ["good", "good-2", "bad"],
  /** The arrival rate in the experiment. The members fail at 30 operations a second. */
  rate: [10, 20, 30],
  drift: ["refuse", "allow", "restore"],
  fresh: [false, true],
  discardData: ["first", "second"],
  trigger: [0, 1, 2] as readonly number[],
  removeAfterPass: [false, true],
  checkout: ["first", "second"],
} as const;

export type Settings = { readonly [Name in keyof typeof choices]: (typeof choices)[Name][number] };
export const initialSettings = Object.fromEntries(
  Object.entries(choices).map(([name, [first]]) => [name, first]),
) as unknown as Settings;

/** The options of `pulumi up` that leave out resources, or replace them. */
export const selections = {
  "target releases": ["--target", "**::release-*"],
  "target run": ["--target", "**orrery:index:Run**", "--target", "**::release-*"],
  "target network": ["--target", "**orrery:index:Network**"],
  "exclude members": ["--exclude", "**:StatefulSet::*"],
  "exclude files": ["--exclude", "**orrery:index:Network**:ConfigMap::*"],
  "exclude run": ["--exclude", "**orrery:index:Run$**"],
  "replace members": ["--replace", "**:StatefulSet::*"],
  "replace namespace": ["--replace", "**:Namespace::*"],
  "replace run": ["--replace", "**orrery:index:Run**"],
} as const;

export const ignoredFields = {
  image: { kind: "StatefulSet", path: "spec.template.spec.containers[0].image" },
  template: { kind: "StatefulSet", path: "spec.template" },
  files: { kind: "ConfigMap", path: "data" },
} as const;

export const changesByHand = ["variable", "file", "image", "delete members", "delete namespace"] as const;

export interface Step {
  /** The edits of the project before the command. */
  readonly set?: Partial<Settings>;
  readonly byHand?: (typeof changesByHand)[number];
  /** @default "up" */
  readonly command?: "preview" | "refresh" | "destroy";
  readonly select?: keyof typeof selections;
  readonly refresh?: true;
  readonly continueOnError?: true;
  readonly skipCheckpoints?: true;
  /** The kind of the network's objects that the cluster refuses. With `rollout`, it accepts them and keeps the old pods. */
  readonly refuse?: "StatefulSet" | "ConfigMap" | "rollout";
  /** The field of the network's objects for which a transformation sets `ignoreChanges`. */
  readonly ignore?: keyof typeof ignoredFields;
  /** The time at which the files of the images are overwritten with a bad build: the provider's first write, or the load. */
  readonly rebuildsAt?: 1 | "load";
  /** The component that gets a misspelled argument in this step. */
  readonly mistake?: "network" | "run";
  /** The outcome of a run in this step, whatever it tests. */
  readonly load?: "fail" | "invalid" | "error";
  /** A signal to Pulumi during the load, or before the provider's write with this number. */
  readonly interrupt?: { readonly signal: "SIGINT" | "SIGKILL"; readonly at: "load" | number };
}

export function randomSteps(seed: number, count: number): Step[] {
  const random = uniformRandom(seed);
  const pick = <Value>(values: readonly Value[]) => values[Math.floor(random() * values.length)] as Value;
  const sometimes = (probability: number, fields: Step): Step => (random() < probability ? fields : {});
  const edit = (...names: (keyof Settings)[]) =>
    Object.fromEntries(names.map((name) => [name, pick<unknown>(choices[name])])) as Partial<Settings>;
  const names = Object.keys(choices) as (keyof Settings)[];
  const contents = ["build", "build", "build", "candidate", "candidate", "file", "checker", "rate"] as const;

  const next = (): Step => {
    const before = {
      ...sometimes(0.7, { set: { ...edit(pick(contents)), ...(random() < 0.4 && edit(pick(names))) } }),
      ...sometimes(0.12, { set: edit("checkout") }),
      ...sometimes(0.12, { byHand: pick(changesByHand) }),
    };
    if (random() < 0.18) return { ...before, command: pick(["preview", "preview", "refresh", "destroy"] as const) };
    const signal = pick(["SIGINT", "SIGKILL"] as const);
    return {
      ...before,
      ...sometimes(0.3, { select: pick(Object.keys(selections) as (keyof typeof selections)[]) }),
      ...sometimes(0.2, { refresh: true }),
      ...sometimes(0.3, { continueOnError: true }),
      ...sometimes(0.2, { skipCheckpoints: true }),
      ...sometimes(0.14, { refuse: pick(["StatefulSet", "ConfigMap", "rollout"] as const) }),
      ...sometimes(0.08, { ignore: pick(["image", "template", "files"] as const) }),
      ...sometimes(0.08, { rebuildsAt: pick([1, "load"] as const) }),
      ...sometimes(0.05, { mistake: pick(["network", "run"] as const) }),
      ...sometimes(0.12, { load: pick(["fail", "invalid", "error"] as const) }),
      ...sometimes(0.12, { interrupt: { signal, at: pick(["load", "load", 1, 2, 3, 5] as const) } }),
    };
  };
  // Most sequences start with a release, because the holes that matter reuse an earlier pass or its pods.
  const set = { ...edit("source", "drift", "fresh", "removeAfterPass"), candidate: pick(["none", "good"] as const) };
  const first = { ...sometimes(0.2, next()), set };
  return [first, ...Array.from({ length: count - 1 }, next)];
}
