/** Exit codes of the `orrery` command; the driver uses `pass`, `badInput` and `infrastructure`. */
export const exitCodes = {
  pass: 0,
  fail: 1,
  invalid: 2,
  badInput: 3,
  infrastructure: 4,
  inconclusive: 5,
  interrupted: 130,
} as const;
