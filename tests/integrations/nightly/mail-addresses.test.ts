import { expect, onTestFinished, test } from 'vitest';
import { z } from 'zod';
import { Secret } from '../../../packages/aisbf-check/src/model/secret.js';
import { mailComplaints } from '../../../packages/nightly/src/alerts/channels/mail-addresses.js';
import { aWorkspace, inChildProcess } from '../../cli/command-line.js';
import { startTinyNode, tinyClusterFile } from '../../cli/tiny-node.js';

const OPS = 'ops@shop.test';

test.for<[string, string[]]>([
  [OPS, []],
  ['root@localhost', []],
  ['Müller, Ops <ops@shop.test>', []],
  ['Checks (prod) <checks@localhost>', []],
  ['a@shop.test, b@shop.test', []],
  ['root', ['note']],
  ['root (on call), ops@shop.test', ['note']],
  ['AISBF check', ['problem']],
  ['<oncall@shop.test> On call', ['problem']],
  ['a@shop.test b@shop.test', ['problem']],
  ['ops@shop.test, oncall@', ['problem']],
  ['<>', ['problem']],
  [`\${MAIL_FROM}`, ['problem']],
  [`ops@\${DOMAIN}`, ['problem']],
])('the address %s gives %j', async ([address, states]) => {
  const email = { smtp: new Secret('SMTP', ''), from: address, to: [OPS, address] };
  const expected = ['notify.email.from', 'notify.email.to'].flatMap((title) => states.map((state) => ({ title, state })));
  expect(await mailComplaints({ remindAfterHours: 1, email })).toMatchObject(expected);
});

async function aTeam(to: string, runner?: typeof inChildProcess) {
  const [workspace, node] = await Promise.all([aWorkspace(runner), startTinyNode()]);
  for (const resource of [workspace, node]) onTestFinished(async () => resource[Symbol.asyncDispose]());
  const notify = JSON.stringify({ email: { smtp: `\${SMTP}`, from: OPS, to: [to] } });
  await workspace.write('aisbf-check.yaml', `${tinyClusterFile([node])}notify: ${notify}\nspecs: [{ name: a, request: GET / }]`);
  await workspace.write('fleet.yaml', `clusters: [aisbf-check.yaml]\nnotify: ${notify}`);
  return (...words: string[]) => workspace.runWith({ SMTP: node.url.replace('http', 'smtp') }, ...words);
}

const WARNING = /^Warning: notify\.email\.to: /gm;

test.for<[string, number, string[]]>([
  [OPS, 0, []],
  ['root', 0, ['note']],
  ['On call', 1, ['problem']],
])('for mail to %s, doctor exits with %d, a green night warns of %j, and the gate passes', async ([to, exitCode, states]) => {
  const run = await aTeam(to);
  const doctor = await run('doctor', '--json');
  const lines = z.array(z.object({ title: z.string(), state: z.string() })).parse(JSON.parse(doctor.stdout));
  expect(lines.filter(({ title }) => title === 'notify.email.to').map(({ state }) => state)).toEqual(states);
  expect(doctor.exitCode).toBe(exitCode);
  const night = await run('nightly', '--check', 'specs');
  expect([night.exitCode, night.stderr.match(WARNING)?.length ?? 0]).toEqual([0, states.length]);
  expect(await run('gate', '--check', 'specs')).toMatchObject({ exitCode: 0, stderr: expect.not.stringContaining('notify.email') });
});

test('a green night of a fleet warns too', async () => {
  const run = await aTeam('On call', inChildProcess);
  expect(await run('fleet', 'fleet.yaml', '--check', 'specs')).toMatchObject({
    exitCode: 0,
    stderr: expect.stringMatching(/notify\.email\.to: /),
  });
});
