/** Returns the name of an experiment's namespace. */
export const namespaceOf = (experiment: string): string => `orrery-${experiment}`;

/** The name of the conductor's Service and Deployment. The CLI connects to the conductor by this name. */
export const conductorName = "conductor";
export const conductorPort = 8070;

/** The name of the fault agents, which inject faults into nodes and network links. */
export const agentName = "fault-agent";
/**
 * Returns the namespace of the fault agents. It is separate because they need privileges that member pods must not
 * have.
 */
export const agentNamespaceOf = (namespace: string): string => `${namespace}-faults`;

/** The start of the names under which a user's Secrets are copied into the namespace. */
export const secretCopyPrefix = "secret-";

/** The start of the names of the Secrets that store the rendered objects of releases. */
export const storedReleasePrefix = "orrery-release-";

/** The folder in which the drivers and the conductor find the network's credentials. */
export const credentialsPath = "/run/orrery/credentials";
