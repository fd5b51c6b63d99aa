import { expect, it } from 'vitest';
import { diagnosed } from '../../../testing/stored/diagnosed.js';
import { withCluster } from '../../../testing/stored/given-results.js';
import { namedIn } from '../../../testing/stored/random-names.js';
import { stored } from '../../../testing/stored/records.js';
import { diagnoseFully } from '../diagnose.js';
import { catalogue } from '../findings/catalogue.js';
import { currentFindingId } from './finding-aliases.js';

const findingIds = catalogue.map<string>(({ id }) => id);
const FORMER = ['nobody-needs-a-token', 'node-waits', 'node-errors', 'nothing-answers', 'provider-garbles', 'failures-follow-pair'];

it.each(FORMER)('maps the former id %s to a current finding', (id) => {
  expect(findingIds).not.toContain(id);
  expect(findingIds).toContain(currentFindingId(id));
});

it('leaves a current id unchanged', () => {
  expect(findingIds.map(currentFindingId)).toEqual(findingIds);
});

it('applies a waiver that uses a former id', () => {
  const waiver = { finding: 'node-errors', culprits: [namedIn('node-errors@aisbf-1', 'aisbf-1')], reason: 'known', expires: '2026-12-31' };
  const { findings } = diagnoseFully(
    withCluster(diagnosed(stored('node-errors@aisbf-1')).view, { waivers: [waiver] }),
    new Date('2026-05-05T12:00:00Z'),
  );
  expect(findings.map(({ id, waived }) => [id, waived?.reason])).toEqual([['node-completions-fail', 'known']]);
});
