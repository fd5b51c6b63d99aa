import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import { findFault } from '../../../packages/lab/src/faults/find-fault.js';
import type { Lab } from '../../../packages/lab/src/model/lab.js';
import { history } from '../../../packages/nightly/src/commands/history-run.js';
import { nightly } from '../../../packages/nightly/src/commands/nightly-run.js';
import { type Receivers, startReceivers } from '../../integrations/nightly/receivers.js';
import { readOnly } from '../../support/read-only.js';

/** The active faults in each nightly run. */
const NIGHTS: readonly (readonly string[])[] = [
  ['node-other-version:aisbf-1'],
  ['node-other-version:aisbf-1', 'node-lacks-rotation:aisbf-2'],
  ['node-other-version:aisbf-1', 'node-lacks-rotation:aisbf-2'],
  ['node-other-version:aisbf-1', 'node-down:aisbf-3'],
  ['node-other-version:aisbf-1'],
  ['node-other-version:aisbf-1', 'node-down:aisbf-3'],
  ['node-other-version:aisbf-1'],
  [],
];
/** The other checks see none of these faults, and would take four fifths of the time. */
const CHECKS = ['node-health', 'same-version', 'same-inventory'];
const dateOf = (night: number): string => `2026-12-${String(night).padStart(2, '0')}`;
/** The other version is tolerated until the sixth night. */
const WAIVER = `waivers:\n  - { finding: node-other-version, culprits: [aisbf-1], reason: an upgrade under way, expires: "${dateOf(6)}" }\n`;

let folder: string;
let lab: Lab;
let receivers: Receivers;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'aisbf-check-nights-'));
  lab = await startLab({ nodes: 3, engine: 'native' });
  receivers = await startReceivers();
});
afterAll(async () => {
  await receivers?.[Symbol.asyncDispose]();
  await lab?.stop();
  await rm(folder, { recursive: true, force: true });
});

const notify = () => `notify:\n  slack: "\${SLACK}"\n  github: { repository: ops/cluster, token: "\${GITHUB}", api: ${receivers.url} }\n`;

/** Runs a command in the folder at the given time, and returns its exit code and output. */
async function at(date: Date, run: (io: Parameters<typeof nightly>[1]) => Promise<void>) {
  const [stdout, stderr]: [string[], string[]] = [[], []];
  let ended = 0;
  await run({
    stdout: { write: (text) => stdout.push(text) },
    stderr: { write: (text) => stderr.push(text) },
    env: { ...lab.env, SLACK: `${receivers.url}/slack`, GITHUB: 'token-of-github' },
    cwd: folder,
    now: () => date,
    end: (exitCode) => {
      ended = exitCode;
    },
  });
  return { exitCode: ended, stdout: stdout.join(''), stderr: stderr.join('') };
}

const threeOClock = (night: number): Date => new Date(`${dateOf(night)}T03:00:00Z`);

/** Returns the kind and the node of each Slack message, such as `New aisbf-2`. */
const messages = (): readonly string[] =>
  receivers.received
    .filter(({ path }) => path === '/slack')
    .map(({ body }) => `${/"text":"(\w+)/.exec(body)?.[1]} ${/aisbf-\d/.exec(body)?.[0]}`);

it(`${NIGHTS.length} nights: one message for each cause and change, an issue that is closed, and a page with its history`, async () => {
  const standing = new Map<string, { revert(): Promise<void> }>();
  const told: Record<number, readonly string[]> = {};
  const exitCodes: number[] = [];
  for (const [index, faults] of NIGHTS.entries()) {
    const night = index + 1;
    for (const [name, fault] of standing) {
      if (faults.includes(name)) continue;
      await fault.revert();
      standing.delete(name);
    }
    for (const name of faults.filter((one) => !standing.has(one))) {
      const { fault, target } = findFault(name, lab.spec);
      const targeted = fault.on(lab, target);
      await targeted.inject();
      standing.set(name, targeted);
    }
    const before = messages().length;
    // The waiver is removed when the last fault is repaired.
    const waiver = faults.length === 0 ? '' : WAIVER;
    const file = join(folder, 'aisbf-check.yaml');
    await writeFile(file, `${readOnly(lab.clusterFile)}${notify()}${waiver}`);
    const { exitCode, stderr } = await at(threeOClock(night), (io) => nightly({ cluster: file, failOn: 'error', check: CHECKS }, io));
    expect(stderr).not.toContain('Failed');
    exitCodes.push(exitCode);
    if (messages().length > before) told[night] = messages().slice(before).toSorted();
  }
  expect(told).toEqual({
    2: ['New aisbf-2'],
    4: ['New aisbf-3', 'Resolved aisbf-2'],
    5: ['Resolved aisbf-3'],
    6: ['Reopened aisbf-3'],
    7: ['New aisbf-1', 'Resolved aisbf-3'],
    8: ['Resolved aisbf-1'],
  });
  expect(exitCodes).toEqual([0, 1, 1, 1, 0, 1, 1, 0]);
  // The first issue is about aisbf-2, which was repaired on the fourth night.
  expect(receivers.issues[0]).toMatchObject({ title: expect.stringContaining('aisbf-2'), state: 'closed' });

  const page = await readFile(join(folder, 'reports', 'report.html'), 'utf8');
  expect(page).toContain(`Last 30 days: ${NIGHTS.length} runs`);
  // The page and the message relate each finding to its change.
  expect(page).toMatch(
    />aisbf-2 has lost rotation support-private-rotation<p class="dim">related: [^<]*aisbf-2.*?<td>between [^<]* and 2026-12-02 /,
  );
  expect(page).toMatch(/>aisbf-3 stopped responding<p class="dim">related: [^<]*aisbf-3/);
  expect(receivers.received.find(({ path }) => path === '/slack')?.body).toContain('aisbf-2 has lost rotation');
  const { stdout } = await at(threeOClock(NIGHTS.length), (io) => history('reports', { since: 30 }, io));
  expect(stdout).toContain(`: ${NIGHTS.length} runs from 2026-12-01 to ${dateOf(NIGHTS.length)}`);
  expect(stdout).toMatch(/changes in the cluster:\n {2}aisbf-\d .*\(between /);
});
