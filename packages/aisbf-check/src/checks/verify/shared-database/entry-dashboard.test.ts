import { omit } from 'es-toolkit';
import { expect, test } from 'vitest';
import { answered } from '../../../../testing/checks/outcomes.js';
import { type Edit, http } from '../../../../testing/stored/edits.js';
import { diagnosedWith } from '../../../../testing/stored/scenarios/scenario.js';
import { returning } from '../../../../testing/stored/store-responses.js';

const isPage = http({ balancer: true, path: /auth-check/ });

const withoutLogRows: Edit = ({ question, outcome }) => {
  if (!question.key.includes('balancer') || outcome.kind !== 'answered' || outcome.answer.kind !== 'bracket') return undefined;
  const after = outcome.answer.after.map((read) => ({ ...read, satisfied: false, outcome: returning([]) }));
  return { outcome: { ...outcome, answer: { ...outcome.answer, after } } };
};

test.each([0, 1, 3])('a dashboard on another database is found without an upstream header, if request %i gets a 502', (failing) => {
  let index = 0;
  const pages: Edit = (observation) => {
    const { question, outcome } = observation;
    if (!isPage(question, observation) || outcome.kind !== 'answered' || outcome.answer.kind !== 'http') return undefined;
    return { outcome: index++ === failing ? answered(502, 'Bad Gateway') : { ...outcome, answer: omit(outcome.answer, ['servedBy']) } };
  };
  const { findings } = diagnosedWith({
    record: 'x01-staging-is-an-upstream@full',
    checks: ['shared-database'],
    edits: [pages, withoutLogRows],
  });
  expect(findings.map(({ id }) => id)).toEqual(['dashboard-on-another-database']);
});
