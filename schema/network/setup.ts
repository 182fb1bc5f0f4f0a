/** Where the setup command writes its result, and where members find their part of it. */
export const setupPath = "/setup";

/** Name of the Job that runs the setup command, and the value of its `app.kubernetes.io/name` label. */
export const setupName = "setup";

/** The ConfigMap that records the inputs of the setup command once it has succeeded. Its one key has the same name. */
export const setupRecordName = "stored-setup";

/** The Secrets that store the archive of the result, in order. Kubernetes limits each Secret to 1 MiB. */
export const setupSecrets = Array.from({ length: 8 }, (_, index) => `setup-${index}`);

/** The variable with the time at which the network starts, in seconds since the Unix epoch. */
export const startTimeVariable = "ORRERY_START_TIME";

/** The Secret that stores the start time. Its one key is {@link startTimeVariable}. */
export const startTimeSecret = "setup-start-time";

/** Name of the Job that waits for the start time, and of the ConfigMap that records that the members met it. */
export const startTimeName = "start-time";

/**
 * Name of the Job that runs `afterStart`. The ConfigMap that records the Job's inputs once it has succeeded has the same
 * name, and so does that ConfigMap's one key.
 */
export const afterStartName = "after-start";

/** The annotation on the pod of `afterStart` that holds its time limit, in seconds. */
export const timeoutAnnotation = "orrery.dev/timeout-seconds";

/** Returns the name of the container that runs one of `setup.steps`. */
export const stepContainerName = (index: number): string => `step-${index}`;

/**
 * The size limits of the setup result, in bytes: for all files together, and for one Secret's part of the compressed
 * archive.
 */
export const setupLimits = { files: 32_000_000, part: 1_000_000 } as const;

/** The members that are duplicated by twin pods, and the paths that each twin copies from its member. */
export interface Twins {
  readonly of: readonly number[];
  readonly share?: readonly string[] | undefined;
}

/**
 * The settings of the container that stores the setup result. `inputs` is the value to write to the record ConfigMap.
 */
export interface StoreStep {
  readonly namespace: string;
  readonly members: number;
  readonly inputs: string;
  readonly twins?: Twins | undefined;
  /** The number of pods in each group that has private folders. */
  readonly groups?: Readonly<Record<string, number>> | undefined;
}

/** The settings of the container that chooses the start time before the setup steps run. */
export interface ClockStep {
  readonly namespace: string;
  readonly startsInSeconds: number;
  /** The file that receives a newly chosen start time. */
  readonly file: string;
}

/** The settings of the container that waits for the start time and checks that all pods met it. */
export interface AwaitStep {
  readonly namespace: string;
  readonly startsInSeconds: number;
  /** The number of pods in each StatefulSet, by name. */
  readonly sets: Readonly<Record<string, number>>;
}

/** Settings of the init container that prepares a pod and waits for the others. */
export interface StartStep {
  /** The number of pods behind each headless Service, by domain name. */
  readonly services: Readonly<Record<string, number>>;
  /** A file that exists once all pods have been ready. Without it, the pod waits for no other. */
  readonly startedFile?: string;
  readonly setup?: {
    /** The folder with the Secrets. */
    readonly archive: string;
    /** Set if the pod has a private folder. */
    readonly ordinal?: string;
    /** The pod's group, unless the pod is a member. */
    readonly group?: string;
    readonly copyTo?: string | undefined;
  };
}

/** The settings of each step of workloads/setup/main.ts, by name. */
export interface SetupSteps {
  readonly clock: ClockStep;
  readonly store: StoreStep;
  readonly start: StartStep;
  readonly await: AwaitStep;
}

/** Returns the name of the container that runs one of Orrery's own steps. */
export const ownContainerName = (step: keyof SetupSteps): string => `orrery-${step}`;

/** Returns the folders that receive the result of setup, relative to {@link setupPath}. Parents precede their children. */
export function setupFolders(members: number, groups: StoreStep["groups"] = {}): string[] {
  const ordinals = (count: number) => Array.from({ length: count }, (_, ordinal) => String(ordinal));
  const groupFolders = Object.entries(groups).flatMap(([group, pods]) => [
    group,
    ...ordinals(pods).map((ordinal) => `${group}/${ordinal}`),
  ]);
  return ["shared", ...ordinals(members), ...groupFolders];
}
