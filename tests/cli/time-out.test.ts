import { expect, test } from 'vitest';
import { defaultTimeoutMs, parseDuration } from '../../packages/aisbf-check/src/cli/options/timeout.js';
import { documentSchema } from '../../packages/aisbf-check/src/report/document-schema.js';
import { aWorkspace } from './command-line.js';
import { startTinyNode, tinyClusterFile } from './tiny-node.js';

test.each([
  ['90s', 90_000],
  ['5m', 300_000],
  ['1h', 3_600_000],
])('%s is a duration', (text, ms) => expect(parseDuration(text)).toBe(ms));

test.each(['5', 'm', '0s', '-1m', '1.5h', 'soon', ''])("rejects '%s' as a duration", (text) =>
  expect(() => parseDuration(text)).toThrow(/90s, 5m or 1h/),
);

test('by default a run may take twice its plan, and at least five minutes', () => {
  expect(defaultTimeoutMs({ requests: 10, completions: 0 }, 3)).toBe(300_000);
  expect(defaultTimeoutMs({ requests: 0, completions: 900 }, 3)).toBe(1_200_000);
});

test('the default has a minute for each required chat of a node', () => {
  expect(defaultTimeoutMs({ requests: 10, completions: 30 }, 3, 30)).toBe(900_000);
});

test.each(['diagnose', 'gate'])(
  '%s stops at its time-out, judges the responses so far and skips the rest with that reason',
  async (command) => {
    await using place = await aWorkspace();
    await using good = await startTinyNode();
    await using hangs = await startTinyNode({ silentOn: '/health' });
    const limits = 'limits: { headersTimeoutMs: 600000, requestTimeoutMs: 600000 }\n';
    await place.write('aisbf-check.yaml', `${tinyClusterFile([good, hangs])}${limits}`);
    const ran = await place.run(command, '--json', '--timeout', '2s');
    const document = documentSchema.parse(JSON.parse(ran.stdout));
    expect(document.exitCode).toBe(2);
    expect(JSON.stringify(document.inconclusive)).toContain('the time-out of 2 s was reached (--timeout)');
    const { stdout } = await place.run('judge', document.record ?? '');
    expect(stdout).toContain('interrupted: the time-out of 2 s was reached (--timeout)');
  },
);

test('an invalid duration is a usage error', async () => {
  await using place = await aWorkspace();
  const ran = await place.run('diagnose', '--timeout', 'soon');
  expect(ran).toMatchObject({ exitCode: 64, stdout: '' });
  expect(ran.stderr).toContain("'soon' is not a valid duration; write 90s, 5m or 1h.");
});
