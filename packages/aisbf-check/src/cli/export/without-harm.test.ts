import { expect, test } from 'vitest';
import { http, instead } from '../../../testing/stored/edits.js';
import { runOf, type Situation, specFailsOn, storedCluster } from '../../../testing/stored/incidents.js';
import { allChecks } from '../../checks/registry.js';
import { recordOf } from '../../record/reader.js';
import { assess } from '../../run/assess.js';
import { exportRecord } from './export-record.js';
import { publicWords } from './public-words.js';

// The report repeats a spec of several steps with `diagnose`.
const steps = storedCluster().specs?.[0]?.steps ?? [];
const withheld = instead(http({ chat: true }), { kind: 'withheld', because: 'would-trip-cooldown', detail: '' });

test.for<readonly [string, Situation]>([
  ['had that permission', { allow: ['spends', 'harm'], spec: { steps: [...steps, ...steps] }, edits: [specFailsOn({})] }],
  ['withheld its chats', { require: ['specs'], edits: [withheld] }],
])('the export of a run that %s does not suggest --allow harm', ([, situation]) => {
  const run = runOf(situation);
  const now = new Date(run.view.record.started.at);
  const { text } = exportRecord(run.view.record, allChecks, { words: publicWords(), name: 'ticket.ndjson', now });
  const events = text.split('\n').flatMap((line): unknown[] => (line.startsWith('{') ? [JSON.parse(line)] : []));
  const { document } = assess(recordOf(events), allChecks, { now });
  const suggestion = /--allow \S*harm/;
  expect(JSON.stringify(run.document)).toMatch(suggestion);
  expect(text + JSON.stringify(document)).not.toMatch(suggestion);
  expect(document.exitCode).toBe(run.document.exitCode);
});
