import { expect, test } from 'vitest';
import { runChecksOnLab } from '../../packages/lab/src/api/diagnose/diagnose-lab.js';
import { startLab } from '../../packages/lab/src/api/start-lab.js';
import type { Lab } from '../../packages/lab/src/model/lab.js';

const tokenRows = (lab: Lab) => lab.mysql.root(`SELECT COUNT(*) AS n FROM ${lab.spec.environments.production.schema}.user_api_tokens`);

test('a dead Redis is reported while the listings that need it still hang, and they are not recorded', async () => {
  await using lab = await startLab({ engine: 'native', faults: ['redis-down'] });
  const before = await tokenRows(lab);
  const { document, view } = await runChecksOnLab(lab, { first: true });
  expect(document).toMatchObject({ exitCode: 1, findings: [{ id: 'cache-unreachable' }] });
  expect(view.record.ended).toMatchObject({ interrupted: 'at the first finding', observer: { ownFailures: 0 } });
  const lost = view.record.observations.flatMap(({ question, outcome }) =>
    question.kind === 'http' && outcome.kind === 'unanswered' ? [outcome.class] : [],
  );
  expect(lost).toEqual([]);
  expect(await tokenRows(lab)).toEqual(before);
});
