import { expect, test } from 'vitest';
import { answered } from '../../../testing/checks/outcomes.js';
import { instead } from '../../../testing/stored/edits.js';
import { replacing, runOf } from '../../../testing/stored/incidents.js';
import type { ProbeRequest } from '../../model/probe-request.js';

const OVERLOADED = answered(500, { detail: 'Error code: 529 - Overloaded' });
/** After these errors, the run does not send the chats that read the cache. */
const NOT_SENT = { kind: 'withheld', because: 'would-trip-cooldown', detail: 'alpha already failed a chat' } as const;

const isBuiltInChat = (request: ProbeRequest): boolean => request.kind === 'http' && request.chat?.isOnSpecRoute === true;

/** The spec passes. On these nodes, the provider then fails the chat with which a built-in check tests the cache. */
function runWithErrorsOn(...nodes: string[]) {
  const errors = instead((request) => isBuiltInChat(request) && nodes.includes(request.factors.node ?? ''), OVERLOADED);
  const noReads = instead((request) => request.kind === 'http' && request.chat?.variant !== undefined, NOT_SENT);
  const withoutSpare = replacing({ path: '/api/rotations' }, ',{"name":"chat-model","provider_id":"beta","weight":5}', '');
  return runOf({ checks: ['specs', 'shared-cache'], edits: [withoutSpare, errors, noReads] }).document;
}

test("one error of a provider is a remark with the provider's own status", () => {
  const { exitCode, findings, remarks } = runWithErrorsOn('aisbf-1');
  expect({ exitCode, findings }).toEqual({ exitCode: 0, findings: [] });
  expect(remarks?.join()).toContain("1 x the provider's HTTP 529");
});

test('two errors through a rotation of one member are a warning, and no remark', () => {
  const { exitCode, findings, remarks = [] } = runWithErrorsOn('aisbf-1', 'aisbf-3');
  expect({ exitCode, findings }).toMatchObject({
    exitCode: 0,
    findings: [{ id: 'provider-intermittent', severity: 'warning', culprits: [{ level: 'alpha' }] }],
  });
  expect(findings[0]?.evidence.quote).toContain('Error code: 529 - Overloaded');
  expect(remarks.join()).not.toContain('529');
});
