/** Where the setup command writes its result, and where members find their part of it. */
export const setupPath = "/setup";

/** Name of the Job that runs the setup command, and the value of its `app.kubernetes.io/name` label. */
export const setupName = "setup";

/** The ConfigMap that records the inputs of the setup command once it has succeeded. Its one key has the same name. */
export const setupRecordName = "stored-setup";

/** The Secrets that store the archive of the result, in order. Kubernetes limits each Secret to 1 MiB. */
export const setupSecrets = Array.from({ length: 8 }, (_, index) => `setup-${index}`);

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
}

/** Settings of the init container that prepares a pod and waits for the others. */
export interface StartStep {
  /** The number of pods behind each headless Service, by domain name. */
  readonly services: Readonly<Record<string, number>>;
  /** A file that exists once all pods have been ready. */
  readonly startedFile: string;
  /** `archive` is the folder with the Secrets. Only members have an `ordinal`. */
  readonly setup?: { readonly archive: string; readonly ordinal?: string; readonly copyTo?: string | undefined };
}
