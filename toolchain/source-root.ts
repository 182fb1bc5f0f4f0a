import { basename, dirname } from "node:path";

const above = dirname(import.meta.dirname);

/**
 * True when running from the installed npm package, whose compiled code is in `dist`. Orrery never writes to that
 * package folder.
 */
export const isInstalled = basename(above) === "dist";

/** The folder with the sources for images and tools. It is either the checkout or the installed package. */
export const sourceRoot = isInstalled ? dirname(above) : above;
