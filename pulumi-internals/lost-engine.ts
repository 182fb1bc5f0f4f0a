const exit = (): never => process.exit(1);

/**
 * Ends a program once its engine has been killed, which closes its standard error. The SDK reports a message that it cannot
 * deliver there, and logs the failed write as another message, without end. An inline program has its host's output, and continues.
 */
export function exitWithEngine(): void {
  if (process.env.PULUMI_NODEJS_ENGINE && !process.stderr.listeners("error").includes(exit))
    process.stderr.on("error", exit);
}
