import { expect, test } from 'vitest';
import { http, taking, type Where } from '../../../testing/stored/edits.js';
import { rerun } from '../../../testing/stored/rerun.js';
import { nodeHealth } from '../../checks/verify/node-health/check.js';
import { candidatesIn } from './certain-findings.js';

const onNewConnection: Where = (request, stored) =>
  request.kind === 'http' && request.fresh === true && http({ node: 'aisbf-3' })(request, stored);

test.each([
  [900, Number.POSITIVE_INFINITY],
  [2600, 500],
])('one burst of reads that take %i ms makes a slow node certain after %d ms', (ms, afterMs) => {
  const { record } = rerun({ checks: [nodeHealth], edits: [taking(onNewConnection, ms)] });
  const candidates = candidatesIn({ record, results: new Map(), isIdle: false }, [nodeHealth], new Date(), true);
  expect(candidates).toMatchObject([{ finding: { id: 'node-slow' }, afterMs }]);
});
