import { describe, expect, it } from 'vitest';
import { answered } from '../../../testing/checks/outcomes.js';
import { checksNamed } from '../../../testing/stored/checks-named.js';
import { diagnosedRerun } from '../../../testing/stored/diagnosed.js';
import { type Edit, http, httpOf, instead, patched, type Where } from '../../../testing/stored/edits.js';
import { healthy } from '../../../testing/stored/records.js';
import { describeFinding } from '../claims/describe-finding.js';
import type { NamedFinding } from '../claims/named-finding.js';
import { rotationMembers } from './rotation-members.js';

const [one, two, three] = ['aisbf-1', 'aisbf-2', 'aisbf-3'];
const [rotation, another] = ['support-private', 'chat-default'];

/** Chats over a declared route, sent to that node. */
function chats(node: string, route: string): Where {
  const name =
    healthy()
      .started.cluster.routes.find(({ id }) => id === route)
      ?.model.replace(/^\w+:/, '') ?? route;
  return (request, seen) =>
    http({ node, chat: true })(request, seen) && request.kind === 'http' && JSON.stringify(request.body).includes(name);
}

/** What a node says where no member completed, as in `fixtures/recordings/aisbf-0.99.87/chat-all-fail.json`. */
function allFailed(headline: string, attempts: number, members: readonly string[]) {
  const lines = [headline, '', '**Provider status:**', ...members.map((member) => `• ${member}: Rate limited`)];
  return answered(429, {
    id: 'error-r-1700000000',
    object: 'chat.completion',
    created: 1_700_000_000,
    model: 'r',
    choices: [{ index: 0, message: { role: 'assistant', content: lines.join('\n') }, finish_reason: 'stop' }],
    aisbf_error: true,
    rotation_id: 'r',
    attempted_count: attempts,
    error_details: lines,
  });
}

// No listing has the members fox and owl, so that neither is probed by itself.
const exhausted = (node: string, route: string, members: readonly string[]): Edit =>
  instead(chats(node, route), allFailed("All providers in rotation 'r' failed after 5 attempts. Details:", 5, members));
const inCooldown = (node: string, route: string, members: readonly string[]): Edit =>
  instead(chats(node, route), allFailed("No models available in rotation 'r'. Details:", 0, members));
const spared = (node: string, route: string): Edit =>
  instead(chats(node, route), { kind: 'withheld', because: 'would-trip-cooldown', detail: '' });

const titleFor = (finding: NamedFinding, ...providers: readonly string[]): string =>
  describeFinding(
    finding,
    providers.map((level) => ({ factor: 'provider', level })),
  ).title;

const claims = (edits: readonly Edit[]) => rotationMembers.propose(diagnosedRerun({ checks: checksNamed('route-matrix'), edits }).view);

describe('a rotation that lists the members which failed', () => {
  it('names the provider, with the one node that tried it as alternative, and explains the skipped chats', () => {
    const [claim, more] = claims([exhausted(one, rotation, ['fox']), spared(two, rotation), spared(three, rotation)]);
    expect(more).toBeUndefined();
    expect(claim?.finding).toMatchObject({
      id: 'provider-down',
      title: titleFor({ id: 'provider-down', variant: 'named-by-one-node', values: { node: one } }, 'fox'),
      culprits: [{ factor: 'provider', level: 'fox' }],
      attribution: 'aliased',
      rivals: [[{ factor: 'node', level: one }]],
    });
    expect(new Set(claim?.explains.map((id) => id.split('/')[1]))).toEqual(new Set([one, two, three]));
  });

  it('has no alternative where it failed through two nodes', () => {
    const [claim] = claims([exhausted(one, rotation, ['fox']), exhausted(two, another, ['fox', 'owl'])]);
    expect(claim?.finding).toMatchObject({
      title: titleFor({ id: 'provider-down', variant: 'named-by-rotations', values: { count: 2, node: one } }, 'fox'),
      attribution: 'attributed',
      rivals: [],
      culprits: [{ factor: 'provider', level: 'fox' }],
    });
  });

  it('names all members where no single one accounts for every route', () => {
    const [claim] = claims([exhausted(one, another, ['fox']), exhausted(one, rotation, ['owl'])]);
    expect(claim?.finding.culprits.map(({ level }) => level)).toEqual(['fox', 'owl']);
    expect(claim?.finding.title).toBe(titleFor({ id: 'provider-down', variant: 'named-by-one-node', values: { node: one } }, 'fox', 'owl'));
  });

  it.each([
    [['fox'], 'provider-rate-limits'],
    [['fox', 'owl'], 'provider-down'],
  ])('with the members %j and a 429 as the last error gives %s', (members, id) => {
    const headline = "All providers in rotation 'r' failed after 5 attempts.\n**Last error:**\nClient error '429 Too Many Requests'";
    expect(claims([instead(chats(one, rotation), allFailed(headline, 0, members))])).toMatchObject([{ finding: { id } }]);
  });

  it('treats a cooldown as an effect of the failure that started it', () => {
    expect(claims([inCooldown(one, rotation, ['fox'])])).toEqual([]);
    const [claim] = claims([exhausted(one, rotation, ['fox']), inCooldown(two, another, ['fox'])]);
    expect(claim?.finding.attribution).toBe('aliased');
    expect(claim?.explains.some((id) => id.includes(`/${two}/`))).toBe(true);
  });

  it('blames no provider that served another chat', () => {
    const completion = healthy().observations.find(
      (seen) =>
        seen.question.kind === 'http' &&
        seen.question.chat?.kind === 'direct' &&
        seen.question.factors.provider === 'alpha' &&
        httpOf(seen)?.body.includes('"alpha'),
    );
    const served = patched(chats(two, another), ({ body }) => ({
      body: ((completion && httpOf(completion)?.body) ?? body).replaceAll('alpha', 'fox'),
    }));
    expect(claims([exhausted(one, rotation, ['fox']), served])).toEqual([]);
  });

  it('ignores providers that were probed directly', () => {
    // No completion names beta, so only its probes speak for it.
    expect(claims([exhausted(one, rotation, ['beta'])])).toEqual([]);
  });
});
