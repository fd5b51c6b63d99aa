import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { watchOutput } from '../../packages/aisbf-check/src/cli/process/watch-output.js';

const tool = join(import.meta.dirname, '../../packages/aisbf-check/bin/aisbf-check.js');

describe.skipIf(!existsSync('/dev/full'))('output that cannot be written', () => {
  test.each([['explain shared-cache'], ['explain'], ['explain --raw "every other request fails"'], ['completion bash']])(
    '%s exits 73 with a one-line error',
    (words) => {
      const { status, stderr } = spawnSync('sh', ['-c', `"${process.execPath}" "${tool}" ${words} > /dev/full`], { encoding: 'utf8' });
      expect(stderr).toMatch(/^Failed to write to standard output: .*ENOSPC.*\. Please redirect it to a file that can be written\.\n$/);
      expect(status).toBe(73);
    },
  );

  test('does not hide a usage error', () => {
    const { status, stderr } = spawnSync('sh', ['-c', `"${process.execPath}" "${tool}" explain x-y > /dev/full`], { encoding: 'utf8' });
    expect(stderr.trimEnd().split('\n')).toHaveLength(1);
    expect(status).toBe(64);
  });

  test('prints no error when the reader closes the pipe early', () => {
    const { stderr } = spawnSync('sh', ['-c', `"${process.execPath}" "${tool}" explain | true`], { encoding: 'utf8' });
    expect(stderr).toBe('');
  });
});

test('reports a write error once, and ignores a closed pipe', async () => {
  const listeners: ((error: NodeJS.ErrnoException) => void)[] = [];
  const said: string[] = [];
  const lost = watchOutput({ on: (_event, listener) => listeners.push(listener) }, (text) => said.push(text));
  const fail = (code: string) => {
    for (const listener of listeners) listener(Object.assign(new Error(`${code}: no luck`), { code }));
  };
  fail('EPIPE');
  expect(said).toEqual([]);
  fail('ENOSPC');
  fail('ERR_STREAM_DESTROYED');
  expect(await lost()).toBe(true);
  expect(said).toEqual(['Failed to write to standard output: ENOSPC: no luck. Please redirect it to a file that can be written.\n']);
});
