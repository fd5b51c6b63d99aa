// Starts npm. On Windows it is npm.cmd, which Node.js starts only through a shell.
import { spawnSync } from 'node:child_process';

/** The program, arguments and options that start npm with `args`. */
export function npmCommand(args, { platform, env, execPath } = process) {
  // Every script of package.json is told npm's own JavaScript file. Yarn and pnpm put theirs into the same variable.
  if (env.npm_execpath?.endsWith('npm-cli.js')) return { program: execPath, args: [env.npm_execpath, ...args], shell: false };
  if (platform !== 'win32') return { program: 'npm', args, shell: false };
  return { program: ['npm', ...args.map((arg) => `"${arg}"`)].join(' '), args: [], shell: true };
}

/** Runs npm as `spawnSync` runs a program. */
export function spawnNpm(npmArgs, options) {
  const { program, args, shell } = npmCommand(npmArgs);
  return spawnSync(program, args, { ...options, shell });
}
