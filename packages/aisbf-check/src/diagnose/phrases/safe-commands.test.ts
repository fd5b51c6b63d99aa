import { describe, expect, it } from 'vitest';
import { aFinding } from '../../../testing/report/a-view.js';
import { healthy, stored } from '../../../testing/stored/records.js';
import { allChecks } from '../../checks/registry.js';
import { renderMarkdown } from '../../report/markdown.js';
import { repeatCommand } from '../../report/repeat.js';
import { renderShort } from '../../report/short.js';
import { renderTerminal } from '../../report/terminal.js';
import { assessOnItsDay } from '../../run/assess.js';
import { CaseOutcomes } from '../../vitest/case-outcomes.js';
import { chatsOf } from '../facts/chats.js';
import { cooldownWarningOf, safeCurlCommand, uncachedChatCommand } from './safe-commands.js';

const assessed = (name: string) => assessOnItsDay(stored(name), allChecks);

describe('after alpha has rejected the key of one node', () => {
  const assessment = assessed('node-old-provider-key@aisbf-3+alpha');
  const { view, document } = assessment;
  const notPassed = view.cases.filter(({ result }) => result.status === 'fail' || result.data['because'] === 'would-trip-cooldown');
  const WARNING = 'repair vawesowe first';

  it.each([
    ['the terminal', () => renderTerminal(view, document, { color: false, width: 100 })],
    ['the short report', () => renderShort(view, document)],
    ['the job summary', () => renderMarkdown(view, document).replaceAll('\\', '')],
  ])('%s warns once, and has no next command', (_, render) => {
    expect(render().replaceAll(/\s+/g, ' ').split(WARNING)).toHaveLength(2);
    expect(render()).not.toMatch(/^\s*next\b|curl -/im);
  });

  it('the terminal warns also if it shows only the title of that finding', () => {
    const others = ['a', 'b', 'c', 'd', 'e'].map((id) => aFinding({ id }));
    const text = renderTerminal(view, { ...document, findings: [...others, ...document.findings] }, { color: false });
    expect(text.replaceAll(/\s+/g, ' ').split(WARNING)).toHaveLength(2);
  });

  it.each([[[]], [[aFinding({ id: 'other' })]]])('the short report warns also if it does not show that finding (%#)', (findings) => {
    expect(renderShort(view, { ...document, findings })).toContain('until the provider has completed a chat on vawesowe');
  });

  it('Vitest and Allure warn instead of inviting another run', () => {
    const outcomes = new CaseOutcomes(assessment, { failOn: 'error', withAllure: true });
    const red = notPassed.map(({ id }) => outcomes.outcomeOf(id)).filter(({ state }) => state !== 'skipped');
    expect(red).not.toEqual([]);
    for (const { message, allure } of red) {
      expect(message).toContain(WARNING);
      expect(JSON.stringify(allure)).not.toContain('curl -');
      expect(message).not.toContain('Repeat it with');
    }
  });

  it('offers chats with alpha on the other nodes only', () => {
    expect(notPassed.flatMap((judged) => repeatCommand(judged, view) ?? [])).toEqual([]);
    const requests = chatsOf(view).map(({ request }) => request);
    const offered = requests.filter((request) => request.factors.provider === 'alpha' && safeCurlCommand(view, request) !== undefined);
    expect(new Set(offered.map(({ factors }) => factors.node))).toEqual(new Set(['fojevaba', 'vagumuri']));
  });
});

it.each(['stored-keys-are-rejected', 'mysql-table-locked@users', 'provider-switched-off'])('asks for no restart after %s', (name) => {
  const { view, document } = assessed(name);
  expect(cooldownWarningOf(view, document.findings)).toBeUndefined();
});

describe('after gamma has failed a chat on two nodes', () => {
  const { view, document } = assessed('provider-fails-every-sixth');
  const RISK = 'Another failing run can put gamma into cooldown on all nodes';
  const END = 'To end the risk at once, enable the provider on those nodes (aisbf-check explain end-a-cooldown), or restart those nodes.';
  const ON_BOTH = `${RISK}. That risk lasts until the provider has completed a chat on aisbf-2 and aisbf-3. ${END}`;

  it.each([
    [[], ON_BOTH],
    [['aisbf-1'], ON_BOTH],
    [['aisbf-2', 'aisbf-3'], `${RISK}, so repair aisbf-2 and aisbf-3 first. ${END}`],
    [['aisbf-3'], `${RISK}, so repair aisbf-3 first. That risk also lasts until the provider has completed a chat on aisbf-2. ${END}`],
  ])('the warning asks to repair only the suspects among them (%j)', (nodes, warning) => {
    const findings = nodes.map((level) => aFinding({ culprits: [{ factor: 'node', level }] }));
    expect(cooldownWarningOf(view, findings)).toBe(warning);
  });

  it('the finding against the provider has the warning, and no command', () => {
    expect(document.findings).toMatchObject([{ firstCheck: expect.stringContaining(ON_BOTH), next: '' }]);
  });
});

it('repeats a chat with its own body, or not at all', () => {
  const { view } = assessOnItsDay(healthy(), allChecks);
  const { request } = chatsOf(view).find((chat) => chat.request.chat?.kind === 'direct') ?? expect.fail('no chat');
  const commandFor = (content: string) => uncachedChatCommand(view, { ...request, body: { model: 'alpha/m', messages: [{ content }] } });
  expect(commandFor('DROP TABLE')).toContain('DROP TABLE');
  expect(commandFor('photo'.repeat(250_000))).toBeUndefined();
});
