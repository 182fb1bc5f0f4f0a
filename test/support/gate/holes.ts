/** The five ways in which untested content once got past the gate. Each can be put back, to show that the model finds it. */

import type { Step } from "./steps.ts";

interface Hole {
  readonly module: string;
  readonly name: string;
  /** Takes the place of the module's function `name` while the hole is open. */
  // biome-ignore lint/suspicious/noExplicitAny: The signatures of the replaced functions differ.
  readonly replacement: (original: (...args: any[]) => any, ...args: any[]) => unknown;
  /** A shortest sequence that gets through the hole. */
  readonly steps: readonly Step[];
}

export const holes: Readonly<Record<string, Hole>> = {
  "a rebuilt candidate reuses the pass": {
    module: "engine/run/tested/program-digests.ts",
    name: "digestsOf",
    replacement: (digestsOf, experiment, chosen) => digestsOf({ ...experiment, actions: [] }, chosen),
    steps: [{ set: { candidate: "good" } }, { set: { candidate: "bad" } }],
  },
  "a run tests the old pods": {
    module: "library/pulumi/run-on-cluster.ts",
    name: "verifyAndRun",
    // Without declared objects, the run compares the cluster only with the state.
    replacement: (verifyAndRun, run) => verifyAndRun({ ...run, network: { ...run.network, tracker: undefined } }),
    steps: [{}, { set: { build: "bad" }, select: "exclude members" }],
  },
  "a moved tag is not pulled": {
    module: "engine/run/tested/pinned-images.ts",
    name: "pinImages",
    replacement: async (_pinImages, experiment, chosen) => ({ experiment, chosen, unresolved: [] }),
    steps: [{ set: { source: "tag" } }, { set: { build: "bad", trigger: 1 } }],
  },
  "a build passes on the data of an earlier one": {
    module: "library/pulumi/run.ts",
    name: "Run",
    replacement: (Run, name, args) => Reflect.construct(Run, [name, { ...args, fresh: false }]),
    steps: [{ set: { fresh: true } }, { set: { build: "no-install" } }],
  },
  "the outputs of a failed run open the gate": {
    module: "stacks/component/hold-back.ts",
    name: "holdBackResources",
    replacement: async () => true,
    steps: [{ set: { build: "bad" } }],
  },
};

export const openHoles = new Set<string>();

/** Returns the source of an export that behaves like the original one unless its hole is open. */
export function exportWithHole(title: string, original: string): string {
  const { name } = holes[title] ?? {};
  return `import { ${name} as original } from "${original}";
    import { holes, openHoles } from "${import.meta.url}";
    export function ${name}(...args) {
      if (openHoles.has("${title}")) return holes["${title}"].replacement(original, ...args);
      return new.target ? new original(...args) : original(...args);
    }`;
}
