import { http, patched } from '../../../../testing/stored/edits.js';
import { goesRed } from '../../../../testing/stored/reds.js';
import { DIRECT, limited, limitReds } from '../../../../testing/stored/route-limits.js';
import { cost } from './check.js';

/** Sets the token usage that every completion reports. */
const costing = (usage: object | undefined) =>
  patched(http({ chat: true }), ({ body }) => ({ body: JSON.stringify({ ...JSON.parse(body), usage }) }));

goesRed(cost, [
  ...limitReds({
    code: 'too-expensive',
    measured: costing({ prompt_tokens: 2, completion_tokens: 3, total_tokens: 5 }),
    tight: { maxTokens: 4 },
    wide: { maxTokens: 50 },
    data: { tokens: 5, max: 4 },
  }),
  {
    fault: 'a response without token usage',
    test: DIRECT,
    status: 'not-evaluated',
    code: 'inconclusive',
    data: { because: 'no-usage' },
    cluster: limited({ maxTokens: 50 }),
    edits: [costing(undefined)],
  },
]);
