import { expect, test } from 'vitest';
import { answered, unanswered } from '../../../../testing/checks/outcomes.js';
import { http, instead, patched, type Requests } from '../../../../testing/stored/edits.js';
import { goesRed } from '../../../../testing/stored/reds.js';
import { oddities, rerun } from '../../../../testing/stored/rerun.js';
import { crossOrigin } from './check.js';

const allowing = (where: Requests, origins: string) =>
  patched(http(where), ({ headers }) => ({ headers: { ...headers, 'access-control-allow-origin': origins } }));

const [NODE, BALANCER] = ['aisbf-2/-/-/-/-', '-/-/-/balancer/-'];
const behindSidecar = [allowing({ node: 'aisbf-2' }, '*, *'), allowing({ balancer: true }, '*, *')];

goesRed(crossOrigin, [
  {
    fault: 'the balancer adds its own',
    test: BALANCER,
    code: 'origin-doubled',
    data: { allowedOrigins: '*, https://shop.example' },
    stillGreen: [NODE],
    edits: [allowing({ balancer: true }, '*, https://shop.example')],
  },
  { fault: "a node's proxy adds its own", test: NODE, code: 'origin-doubled', stillGreen: ['aisbf-1/-/-/-/-'], edits: behindSidecar },
  { fault: 'the balancer passes that on', test: BALANCER, status: 'not-applicable', code: 'inconclusive', edits: behindSidecar },
  ...[unanswered('refused'), answered(200, '<html>', { headers: { 'access-control-allow-origin': '*, *' } })].map((outcome) => ({
    fault: `no root page (${outcome.kind})`,
    test: NODE,
    status: 'not-applicable' as const,
    code: 'inconclusive',
    edits: [instead(http({ node: 'aisbf-2' }), outcome)],
  })),
]);

test('a balancer that allows one site only passes', () => {
  const run = rerun({ checks: [crossOrigin], edits: [allowing({ balancer: true }, 'https://shop.example')] });
  expect(oddities(run)).toEqual([]);
  expect(run.results.get(`cross-origin/${BALANCER}`)).toMatchObject({ status: 'pass' });
});
