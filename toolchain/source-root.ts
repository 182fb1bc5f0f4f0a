import { basename, dirname } from "node:path";

const parentFolder = dirname(import.meta.dirname);

/**
 * True when running from the installed npm package, whose compiled code is in `dist`. Orrery never writes to that
 * package folder.
 */
export const isInstalled = basename(parentFolder) === "dist";

/** The folder with the sources for images and tools. It is either the checkout or the installed package. */
export const sourceRoot = isInstalled ? dirname(parentFolder) : parentFolder;
