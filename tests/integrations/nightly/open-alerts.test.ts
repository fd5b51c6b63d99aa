import { describe, expect, test } from 'vitest';
import { seededRandom } from '../../../packages/lab/src/topology/seeded-random.js';
import { SEED } from '../../support/seed.js';
import { anAlertingJob, findingLines, NIGHTS, type Night, WAIVER } from './alerting-job.js';

const STOCK = 'spec-fails-on-component';

const labelOf = (line: string, name: string): string => new RegExp(`[{,]${name}="([^"]*)"`).exec(line)?.[1] ?? '';

const firing = (metrics: string): readonly string[] =>
  findingLines(metrics)
    .filter((line) => line.endsWith(' 1'))
    .map((line) => `${labelOf(line, 'finding')} ${labelOf(line, 'severity')}`)
    .toSorted();

const sightingOf = ({ fingerprint, seen }: { fingerprint: string; seen: string }): string => `${fingerprint} ${seen}`;

const random = seededRandom(SEED);
const drawNight = (): Night => NIGHTS[Math.floor(random() * NIGHTS.length)] ?? 'green';
const SEQUENCES = Array.from({ length: 5 }, (): readonly Night[] => ['error', ...Array.from({ length: 8 }, drawNight), 'green']);

test.for(SEQUENCES.map((nights) => ({ nights, names: nights.join(', ') })))(
  'PagerDuty and the metrics agree with the history after each of the nights $names',
  async ({ nights }) => {
    const job = await anAlertingJob();
    const wereErrors = new Set<string>();
    let endedSightings: readonly string[] = [];
    for (const [index, kind] of nights.entries()) {
      const { metrics, openPages } = await job.night(kind);
      const open = await job.openEpisodes();
      const message = nights.slice(0, index + 1).join(', ');
      for (const known of wereErrors) if (open.every(({ fingerprint }) => fingerprint !== known)) wereErrors.delete(known);
      for (const { fingerprint, severity, isWaived } of open) if (severity !== 'warning' && !isWaived) wereErrors.add(fingerprint);
      // A waiver closes no PagerDuty alert, and neither does a lower severity.
      expect(openPages.toSorted(), message).toEqual([...wereErrors].toSorted());

      // A deleted spec ends the Prometheus alerts that the history keeps open, until a night reports them again.
      if (kind === 'deleted') endedSightings = open.map(sightingOf);
      const alerting = open.filter((episode) => !episode.isWaived && !endedSightings.includes(sightingOf(episode)));
      expect(firing(metrics), message).toEqual(
        alerting.map(({ fingerprint, severity }) => `${fingerprint.split(':')[0]} ${severity}`).toSorted(),
      );
      if (kind === 'error') expect(firing(metrics), message).toContain(`${STOCK} error`);
      if (kind === 'green') expect(open, message).toEqual([]);
    }
  },
);

test('an error that becomes a warning pages once, is resolved, and pages again when it returns', async () => {
  const { night } = await anAlertingJob();
  const events = [];
  for (const kind of ['warning', 'error', 'warning', 'error', 'warning', 'green', 'error'] as const)
    events.push((await night(kind)).events);
  expect(events).toEqual([[], ['trigger'], [], [], [], ['resolve'], ['trigger']]);
});

describe('the metrics of a night', () => {
  const root = { name: 'root', request: 'GET /' };
  const stock = { name: 'stock', request: 'GET /stock', expect: { json: { left: 5 } } };

  test.for([
    ['repeat an open finding with the same labels', {}, ' 1'],
    ['have 0 for it if it has been waived since', { waivers: [WAIVER] }, ' 0'],
    ['lack it if its spec is skipped', { specs: [root, { ...stock, skip: 'later' }] }, undefined],
    ['lack it if its spec is renamed', { specs: [root, { ...stock, name: 'shelf' }] }, undefined],
  ] as const)('that is interrupted %s', async ([, edit, value]) => {
    const { night } = await anAlertingJob();
    const [line = ''] = findingLines((await night('error')).metrics);
    const { metrics } = await night('interrupted', { edit });
    expect(findingLines(metrics).filter((one) => one.includes(STOCK))).toEqual(value === undefined ? [] : [line.replace(/ 1$/, value)]);
  });

  test('keep a finding of two specs if one is deleted, until the other passes', async () => {
    const { night } = await anAlertingJob();
    const failing = firing((await night('error', { edit: { specs: [root, stock, { ...stock, name: 'shelf' }] } })).metrics);
    expect(firing((await night('interrupted')).metrics)).toEqual(failing);
    expect(firing((await night('green')).metrics)).toEqual([]);
  });

  test('lack a finding that was never exported, or that a night without metrics has resolved', async () => {
    const { night } = await anAlertingJob();
    await night('error', { target: null });
    expect(firing((await night('interrupted')).metrics)).toEqual([]);
    await night('error');
    await night('green', { target: null });
    expect(firing((await night('mistake')).metrics)).toEqual([]);
  });

  const INCONCLUSIVE = 'aisbf_check_exit_code{cluster="shop",scope="--check specs"} 2';

  test.for([
    ['no notify', 'name: shop\nnodes: 5\n'],
    ['a syntax error', 'name: shop\nnodes: [a, "b\n'],
    ['a misspelt key name', 'nmae: shop\n'],
  ] as const)('that cannot start, with %s, say so and keep the open finding', async ([, edit]) => {
    const { night, pushgateway } = await anAlertingJob();
    const red = await night('error', { target: pushgateway });
    const { exitCode, metrics } = await night('mistake', { edit, target: pushgateway });
    expect([exitCode, findingLines(metrics)]).toEqual([78, findingLines(red.metrics)]);
    expect(metrics).toContain(INCONCLUSIVE);
  });

  test("that cannot start need no history, but the cluster's name", async () => {
    const { night } = await anAlertingJob();
    expect(await night('mistake', { edit: 'name: "shop\nnodes: [' })).toMatchObject({ exitCode: 78, metrics: '' });
    expect((await night('mistake')).metrics).toContain(INCONCLUSIVE);
  });

  test("that cannot start have no findings of another cluster, and those of diagnose have only their run's", async () => {
    const { night, workspace } = await anAlertingJob();
    await night('error');
    expect(findingLines((await night('mistake', { edit: { name: 'blog' } })).metrics)).toEqual([]);
    expect(firing((await night('interrupted')).metrics)).toEqual([`${STOCK} error`]);
    const { stdout } = await workspace.run('diagnose', '--check', 'specs', '--timeout', '1s', '--report', 'openmetrics=-');
    expect([stdout.includes(INCONCLUSIVE), findingLines(stdout)]).toEqual([true, []]);
  });
});
