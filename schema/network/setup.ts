/** Where the setup command writes its result, and where members find their part of it. */
export const setupPath = "/setup";

/** Name of the Job that runs the setup command, and the value of its `app.kubernetes.io/name` label. */
export const setupName = "setup";

/** The ConfigMap that records the inputs of the setup command once it has succeeded. Its one key has the same name. */
export const setupRecordName = "stored-setup";

/** The Secrets that store the archive of the result, in order. Kubernetes limits each Secret to 1 MiB. */
export const setupSecrets = Array.from({ length: 8 }, (_, index) => `setup-${index}`);

/** Limits of the result in bytes: of all its files, and of one Secret's part of the compressed archive. */
export const setupLimits = { files: 32_000_000, part: 1_000_000 } as const;

/** The members that the last pods duplicate, and the paths that a twin gets from its member. */
export interface Twins {
  readonly of: readonly number[];
  readonly share?: readonly string[] | undefined;
}

/** Settings of the container that stores the result. `inputs` is the value that the record will have. */
export interface StoreStep {
  readonly namespace: string;
  readonly members: number;
  readonly inputs: string;
  readonly twins?: Twins | undefined;
}

/** Settings of the init container that prepares a pod and waits for the others. */
export interface StartStep {
  /** Numbers of pods by the domain of their headless Service. */
  readonly services: Readonly<Record<string, number>>;
  /** A file that exists once all pods have been ready. */
  readonly startedFile: string;
  /** `archive` is the folder with the Secrets. Only members have an `ordinal`. */
  readonly setup?: { readonly archive: string; readonly ordinal?: string; readonly copyTo?: string | undefined };
}
