import { join } from 'node:path';
import { allChecks, assess, readNamedRecord } from 'aisbf-check/runs';
import { expect, test } from 'vitest';
import { anonymise } from './anonymise.js';
import { planReproduction } from './plan-reproduction.js';

test('replaces every id of the cluster, in both the lab and the record that it is compared with', async () => {
  const records = join(import.meta.dirname, '../../../../../fixtures/records');
  const seen = assess(await readNamedRecord('0.99.87-n3-on-another-database.ndjson', records), allChecks, { now: new Date() });
  const { shape, recorded, replayOf } = anonymise(planReproduction(seen));
  const finding = recorded.findings[0]?.finding;
  const replay = replayOf(recorded.findings, 'node');
  expect(replay.requests).toContainEqual(expect.objectContaining({ kind: expect.objectContaining({ node: 'node-3' }) }));
  expect(finding).toMatchObject({ title: 'node-3 does not use the shared database', culprits: [{ factor: 'node', level: 'node-3' }] });

  const cases = [...recorded.passed, ...recorded.findings.flatMap(({ failures }) => failures.map(({ id }) => id))];
  const { name, nodes, identities, routes } = seen.view.record.started.cluster;
  const written = JSON.stringify([shape, replay, finding?.title, finding?.firstCheck, finding?.culprits, cases]).replaceAll(
    '/chat/completions',
    '',
  );
  const left = [name, ...[...nodes, ...identities, ...routes].map(({ id }) => id)].filter((id) =>
    new RegExp(`(?<![\\w-])${id}(?![\\w-])`).test(written),
  );
  expect(left).toEqual([]);
  const own = new Set([...shape.spec.nodes, ...shape.spec.identities, ...shape.spec.routes].map(({ id }) => id));
  expect(
    cases
      .map((id) => id.split('/'))
      .flatMap(([, ...fields]) => fields.slice(0, 3))
      .filter((id) => id !== '-' && !own.has(id)),
  ).toEqual([]);
});
