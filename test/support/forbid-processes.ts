import childProcess from "node:child_process";
import { syncBuiltinESMExports } from "node:module";
import { afterAll, afterEach } from "vitest";

/** This setup file of the suite `unit` fails a test that starts a process, even if the code under test catches the error. */
const attempts: string[] = [];
const advice = "A unit test starts no process. Move the test to test/process/.";

function refuse(program: unknown): never {
  attempts.push(String(program));
  throw new Error(`Cannot start ${program}. ${advice}`);
}

for (const name of ["exec", "execFile", "execFileSync", "execSync", "fork", "spawn", "spawnSync"] as const) {
  Object.assign(childProcess, { [name]: refuse });
}
syncBuiltinESMExports();

function reportAttempts(): void {
  const programs = attempts.splice(0);
  if (programs.length > 0) throw new Error(`The test tried to start ${programs.join(", ")}. ${advice}`);
}

afterEach(reportAttempts);
afterAll(reportAttempts);
