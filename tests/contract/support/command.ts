import { fileURLToPath } from 'node:url';
import { execa } from 'execa';

const tool = fileURLToPath(new URL('../../../packages/aisbf-check/bin/aisbf-check.js', import.meta.url));

export interface Tokens {
  readonly global: string;
  readonly user: string;
}

export interface VerifyOutput {
  readonly stdout: string;
  readonly stderr: string;
  readonly exitCode: number | undefined;
}

const AS_GLOBAL = ['--token', '$' + '{GLOBAL}'] as const;

/** Runs `aisbf-check contract verify` as a child process, with a global token. */
export async function verify({ global, user }: Tokens, ...words: readonly string[]): Promise<VerifyOutput> {
  const env = { NO_COLOR: '1', GLOBAL: global, USER: user };
  const line = [tool, 'contract', 'verify', ...AS_GLOBAL, ...words];
  const { stdout, stderr, exitCode } = await execa(process.execPath, line, { reject: false, env });
  return { stdout, stderr, exitCode };
}

/** These options make the command send requests as alice too. */
export const AS_ALICE = ['--user-token', '$' + '{USER}', '--username', 'alice'] as const;
