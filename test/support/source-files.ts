import { globSync } from "node:fs";

/** Installed and generated files, and the records of releases, which never change. */
const excluded = ["**/node_modules", "**/target", "dist", "results", "found", "test/releases"];

/** Returns the project's files that match a glob pattern. Unit tests use this, because they cannot run git. */
export const sourceFiles = (pattern: string): string[] => globSync(pattern, { exclude: excluded }).sort();
