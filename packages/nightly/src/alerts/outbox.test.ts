import { expect, test } from 'vitest';
import { HistoryStore } from '../history/store.js';
import type { Alert, AlertKind } from './alert-schema.js';
import { openOutbox } from './outbox.js';

const at = '2027-01-01T02:00:00.000Z';
const alertOf = (kind: AlertKind): Alert => ({ kind, cluster: 'shop', fingerprint: 'f', title: '', severity: 'error', since: at, runs: 1 });

// PagerDuty resolves the keys of higher severities unless the previous alert has the kind `new`.
test.for([
  [['new', 'untested', 'new'], 'new'],
  [['new', 'worse', 'untested', 'new'], 'worse'],
  [['new', 'worse', 'resolved', 'new'], 'new'],
] as const)('after the alerts %j, a resolution follows one of the kind %s', ([kinds, previous]) => {
  using store = new HistoryStore(':memory:');
  const outbox = () => openOutbox(store, { series: 'shop', channel: 'pagerduty', at }, () => []);
  for (const kind of kinds) outbox().accepted([alertOf(kind)]);
  expect(outbox().previous(alertOf('resolved'))?.kind).toBe(previous);
});
