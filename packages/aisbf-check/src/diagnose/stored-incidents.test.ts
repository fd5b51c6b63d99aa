import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { eventsIn } from '../../../../tools/corpus/pack.js';
import { diagnosed, named } from '../../testing/stored/diagnosed.js';
import { allChecks } from '../checks/registry.js';
import { exportRecord } from '../cli/export/export-record.js';
import { publicWords } from '../cli/export/public-words.js';
import { identify, knownFormsOf } from '../model/fingerprint.js';
import { assessmentFor } from '../privacy/assessment-for.js';
import { recordOf } from '../record/reader.js';
import { renderShort } from '../report/short.js';
import { renderTerminal } from '../report/terminal.js';
import { assess } from '../run/assess.js';

function recordNamed(name: string) {
  const file = new URL(`../../../../fixtures/records/${name}.ndjson.gz`, import.meta.url);
  return recordOf(eventsIn(gunzipSync(readFileSync(file)).toString()));
}

const findingsOf = (name: string) => diagnosed(recordNamed(name)).findings;

test('a member that is only late is called late, with its time', () => {
  expect(findingsOf('late-member')).toMatchObject([
    { title: expect.stringContaining('provider gamma is late'), firstCheck: expect.stringContaining('6795 ms') },
  ]);
});

test("a rotation's token limit is not blamed on the request", () => {
  const text = JSON.stringify(findingsOf('member-with-token-limit'));
  expect(text).toContain('the rotation gives this member max_tokens 20');
  expect(text).not.toContain('max_tokens of the request');
});

test('a database that refuses only the nodes has one lasting failure', () => {
  expect(findingsOf('mysql-password-expired')).toMatchObject([{ id: 'no-node-reaches-database', pattern: 'always' }]);
});

test('one node whose old files name a retired model gives one finding', () => {
  expect(named(findingsOf('one-node-with-old-files'))).toEqual(['node-config-differs: node aisbf-3']);
});

test('an error that demands a field of a message says that nodes drop it', () => {
  expect(findingsOf('dropped-reasoning')).toMatchObject([
    { culprits: [{ level: 'beta' }], firstCheck: expect.stringMatching(/^Nodes drop reasoning_content/) },
  ]);
});

describe('one stuck server behind the address of a provider', () => {
  const REPLY = '!!!!!!';
  const record = recordNamed('stuck-replica');
  const now = new Date(record.started.at);
  const assessment = assess(record, allChecks, { now });
  const { view, document } = assessment;

  test('is one finding, which advises no token limit', () => {
    expect(named(document.findings)).toEqual(['spec-fails-on-component: provider beta']);
    expect(document.findings.flatMap(({ firstCheck, likely }) => JSON.stringify([firstCheck, likely])).join()).not.toContain('max_tokens');
  });

  test('has its reply in the reports', () => {
    expect(renderTerminal(view, document, { color: false })).toContain(REPLY);
    expect(renderShort(view, document)).toContain(REPLY);
  });

  test('has its reply in no alert, which keeps the title and the advice', () => {
    const shared = assessmentFor('service', assessment);
    expect(JSON.stringify(shared.document) + renderShort(shared.view, shared.document)).not.toContain(REPLY);
    expect(shared.document.findings).toMatchObject(document.findings.map(({ title, firstCheck }) => ({ title, firstCheck })));
  });

  test('has its reply in no export, which keeps the finding', () => {
    const { text, hasSameFindings } = exportRecord(record, allChecks, { words: publicWords(), name: 'ticket.ndjson', now });
    expect(text).not.toContain(REPLY);
    expect(hasSameFindings).toBe(true);
  });

  test('continues the open alerts of its specs', () => {
    const open = ['the bot knows the return policy', 'the status comes as JSON'].map((name) => ({
      fingerprint: `spec-fails: spec ${name}`,
    }));
    expect(document.findings.flatMap((finding) => knownFormsOf(identify(finding), open))).toEqual(open);
  });
});
