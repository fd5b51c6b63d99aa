import { Redactor, Secret, startTimeLimit } from 'aisbf-check/runs';
import { expect, it } from 'vitest';
import { HistoryStore } from '../history/store.js';
import type { Alert } from './alert-schema.js';
import { slack } from './channels/chat.js';
import { deliver } from './deliver.js';
import { openOutbox } from './outbox.js';

const alert: Alert = {
  kind: 'new',
  cluster: 'shop',
  fingerprint: 'n3',
  title: 'n3 has no database',
  severity: 'error',
  since: '',
  runs: 1,
};

it('reports an invalid address without revealing it, and keeps the message due', async () => {
  using store = new HistoryStore(':memory:');
  const address = new Secret('SLACK_WEBHOOK', 'no-address-3f2a7c91');
  const outbox = openOutbox(store, { series: 'shop', channel: 'slack', at: '2026-12-21' }, () => [alert]);
  const { sent, failures } = await deliver(outbox, slack(address), { env: {}, limit: startTimeLimit(), redactor: new Redactor([address]) });
  expect(sent).toBe(0);
  expect(failures).toEqual([expect.stringMatching(/not a valid address: .* Please check notify\.slack/)]);
  expect(failures.join()).not.toContain(address.reveal());
  expect(store.alerts('shop', 'slack')).toEqual([]);
});
