import { execa } from 'execa';
import { programPath } from '../../../../scripts/setup-deploy.mjs';

/** Returns the path of a program. @throws if it is not installed, with the command that installs it */
export function program(name: string): string {
  const path = programPath(name);
  if (path === undefined) throw new Error(`Failed to find ${name}. Please run npm run setup -- --deploy.`);
  return path;
}

/** Runs a program until it exits. A non-zero exit code is returned, not thrown. */
export async function runProgram(name: string, args: readonly string[], input = '') {
  const { exitCode, stdout, stderr } = await execa(program(name), args, { input, reject: false });
  return { exitCode, stdout: String(stdout), stderr: String(stderr) };
}
