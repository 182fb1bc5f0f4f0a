import { RunFailure } from "../../../schema/errors.ts";

/** An image or a program of the network does not start. Other networks on the cluster are no excuse for that. */
export class StartupFailure extends RunFailure {}
