import { expect, test } from 'vitest';
import { allChecks } from '../../../packages/aisbf-check/src/checks/registry.js';
import { renderTerminal } from '../../../packages/aisbf-check/src/report/terminal.js';
import { assessOnItsDay } from '../../../packages/aisbf-check/src/run/assess.js';
import { stored } from '../../../packages/aisbf-check/testing/stored/records.js';

test.each([
  ['node-on-sqlite@aisbf-2', /^curl .*\/api\/u\/\S+; # 403 here, 200 on \w+$/],
  // Every declared token also works on a copy of the database, so only the server's name shows the fault.
  ['node-on-other-database-server@aisbf-3', /^mysql -e "SELECT @@hostname, /],
  ['balancer-drops-authorization', /^curl .*Authorization.*; # 401 here, 200 on \w+; .* bypasses the cache$/],
  ['node-auth-off@aisbf-3', /^curl (?!.*Authorization).*; # 200 here, 401 on \w+$/],
  ['balancer-limits-request-size', /^printf '%-\d+s' .* \| curl .*; # 413 here/],
  ['balancer-keeps-dead-node', /^for i in .*; # 502 here in \d+ of \d+, 200 on \w+$/],
])('the report of %s fits on a screen, and its next command shows the failure', (name, next) => {
  const { view, document } = assessOnItsDay(stored(name), allChecks);
  expect(document.findings[0]?.next).toMatch(next);
  expect(renderTerminal(view, document, { color: false, width: 80 }).split('\n').length).toBeLessThanOrEqual(40);
});
