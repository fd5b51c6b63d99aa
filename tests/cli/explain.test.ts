import { stripVTControlCharacters } from 'node:util';
import { describe, expect, test } from 'vitest';
import { listPages } from '../../packages/aisbf-check/src/cli/explain/list-pages.js';
import { allPages } from '../../packages/aisbf-check/src/cli/explain/pages.js';
import { resolveQuery } from '../../packages/aisbf-check/src/cli/explain/run.js';
import { symptomRows } from '../../packages/aisbf-check/src/cli/explain/symptom-pages.js';
import { catalogue } from '../../packages/aisbf-check/src/diagnose/findings/catalogue.js';
import { UsageError } from '../../packages/aisbf-check/src/run/exit-codes.js';
import { aWorkspace } from './command-line.js';

const pages = allPages();
const pagesFor = async (query: string) => {
  const found = await resolveQuery(query, pages);
  return 'nearest' in found ? found.nearest.map(({ page }) => page) : found.pages;
};
const idsFor = async (query: string): Promise<readonly string[]> =>
  (await pagesFor(query)).filter(({ kind }) => kind !== 'guide').map(({ id }) => id);

describe('searching for a page', () => {
  test.each(symptomRows.map(({ symptom, id }) => [symptom, id]))('the symptom "%s"', async (symptom, id) => {
    expect(await idsFor(symptom)).toEqual([id]);
    expect(await idsFor(symptom.toUpperCase())).toEqual([id]);
  });

  test.each([
    ['every second request fails', 'every-other-request-fails'],
    ['evry other requst fails', 'every-other-request-fails'],
    ['dashboard changes are not visible', 'change-not-visible'],
    ['stale cache hits', 'stale-or-cross-environment-cache'],
    ['token works here but not on another endpoint', 'token-works-here-not-there'],
    ['aisbf-3 does not use the shared database', 'node-on-another-database'],
    ['redis key prefix staging', 'prefix-shared-with-environment'],
    ['certificate expired', 'certificate-expired'],
    ['sqlite', 'node-on-another-database'],
    ['provider slow', 'provider-slow'],
    ['cooldown', 'node-disabled-provider'],
    ['clock', 'clock-skew'],
    ['requests hang', 'node-requests-hang'],
    ['exit 2', 'exit-2-why'],
    ['safe in production', 'is-it-safe-in-production'],
    ['does it cost anything', 'does-it-cost-anything'],
  ])('finds "%s" as %s, among the first three results', async (query, id) => {
    expect((await idsFor(query)).slice(0, 3)).toContain(id);
  });

  test('omits pages that match much worse than the best one', async () => {
    const ids = await idsFor('exit 2');
    expect(ids).toContain('exit-2-why');
    expect(ids.length).toBeLessThan(3);
  });

  test('returns 1 to 6 pages for a vague query', async () => {
    for (const query of ['node', 'the node', 'database', 'request fails']) {
      const ids = await idsFor(query);
      expect(ids.length).toBeGreaterThan(0);
      expect(ids.length).toBeLessThanOrEqual(6);
    }
  });
});

describe('searching the guides and the reference', () => {
  const guidesFor = async (query: string): Promise<readonly string[]> =>
    (await pagesFor(query)).filter(({ kind }) => kind === 'guide').map(({ id }) => id);

  test.each([
    ['playwright', 'lab-other-runners'],
    ['helm', 'kubernetes'],
    ['pagerduty', 'alerts'],
    ['slack alert', 'alerts'],
    ['junit', 'allure'],
    ['waive a finding', 'known-failures'],
    ['waiving', 'known-failures'],
    ['windows', 'compatibility'],
    ['upgrade', 'updating'],
    ['test streaming', 'recipes'],
    ['how do I test tool calls', 'recipes'],
    ['agent tool loop', 'recipes'],
    ['maxLatencyMs', 'spec-keys'],
    ['toolCall', 'spec-keys'],
    ['entry.upstreamHeader', 'cluster-keys'],
    ['HTTPS_PROXY', 'network'],
    ['--baseline', 'known-failures'],
  ])('lists for "%s" the page %s', async (query, id) => {
    expect(await guidesFor(query)).toContain(id);
  });

  test.each([
    ['pytest', 'lab-other-runners'],
    ['blue-green', 'rollouts'],
  ])('does not take "%s", which the manual has, for a mistyped id', async (query, id) => {
    expect((await guidesFor(query))[0]).toBe(id);
  });

  test('lists first a page that has the whole name of an option', async () => {
    const [first] = await guidesFor('--fail-on');
    expect(pages.find(({ kind, id }) => kind === 'guide' && id === first)?.ownText).toContain('--fail-on');
  });

  test('does not list a guide for the text of another page that it prints too', async () => {
    const ids = await guidesFor('finishReason');
    expect(ids).toContain('spec-keys');
    expect(ids).not.toContain('specs');
  });

  test('accepts a pasted log of 100 kB', async () => {
    expect(await guidesFor(`helm ${'- '.repeat(50_000)}`)).toContain('kubernetes');
  });

  test.each([
    ['Vercel AI SDK', 'your-tests'],
    ['structured output', 'troubleshooting'],
    ['playwright', 'lab-other-runners'],
    ['stream stalls', 'balancer-buffers-streams'],
    ['certificate expired', 'certificate-expired'],
    ['requests hang', 'node-requests-hang'],
  ])('ranks guides and findings together: "%s" gives %s first', async (query, id) => {
    expect((await pagesFor(query))[0]?.id).toBe(id);
  });

  test('prints one list, with at most four guides', async () => {
    await using place = await aWorkspace();
    const { stdout, exitCode } = await place.run('explain', 'waive a finding');
    const [list = ''] = stdout.split('\n\n');
    expect(exitCode).toBe(0);
    expect(list).toMatch(/^Pages about "waive a finding".*waiver-unused \(finding\)/s);
    expect(list).toContain('  known-failures (guide)');
    expect(list.match(/ \(guide\) /g)).toHaveLength(4);
  });

  test('names the section of a hit', async () => {
    await using place = await aWorkspace();
    const { stdout } = await place.run('explain', 'structured output');
    expect(stdout).toMatch(/^Pages about .*\n {2}troubleshooting \(guide\).*\n {4}in "What fails on every supported release"\n/);
  });

  test('takes an option for a query only after --, and if the manual has it', async () => {
    await using place = await aWorkspace();
    expect(await place.run('explain', '--', '--baseline')).toMatchObject({
      exitCode: 0,
      stdout: expect.stringContaining('known-failures'),
    });
    expect(await place.run('explain', '--', '--baselin')).toMatchObject({ exitCode: 64, stdout: '' });
    expect(await place.run('explain', '--', 'gate', '--quick')).toMatchObject({ exitCode: 0 });
    const beside = await place.run('explain', '--json', 'node-health');
    expect(beside).toMatchObject({ exitCode: 64, stdout: '', stderr: expect.stringContaining("unknown option '--json'") });
  });
});

describe('an unknown page is rejected with a short suggestion', () => {
  test.each([
    ['node-on-sqlit', 'did you mean node-on-sqlite?'],
    ['node-on-databases', 'node-on-other-database'],
    ['recipies', 'did you mean recipes?'],
    ['recipe', 'did you mean recipes?'],
    ['kubernete', 'did you mean kubernetes?'],
    ['known-failure', 'did you mean known-failures?'],
    ['lab-other-runers', 'did you mean lab-other-runners?'],
    ['xyzzyplugh', 'aisbf-check explain lists all pages'],
  ])('%s', async (query, said) => {
    const refusal = await resolveQuery(query, pages).catch((error: unknown) => error);
    expect(refusal).toBeInstanceOf(UsageError);
    expect(String(refusal)).toContain(said);
    expect(String(refusal).length).toBeLessThan(420);
  });
});

describe('the list of pages', () => {
  const list = listPages(pages, 100, (text) => text);

  test('has every finding once, below its symptom', () => {
    const words = list.split(/[\s,]+/);
    expect(catalogue.map(({ id }) => id).filter((id) => !words.includes(id))).toEqual([]);
    const [, second = ''] = list.split('dashboard change not visible to API');
    expect(second.split('\n\n')[0]).toContain('node-on-another-database');
  });

  test('fits the width and two screens', () => {
    expect(list.split('\n').filter((line) => line.length > 100)).toEqual([]);
    expect(list.split('\n').length).toBeLessThan(100);
  });
});

describe('the command', () => {
  test('renders for the terminal without Markdown syntax, and without colour in a pipe', async () => {
    await using place = await aWorkspace();
    const { stdout, exitCode } = await place.run('explain', 'shared-cache');
    expect(exitCode).toBe(0);
    expect(stdout).toContain('First check\n');
    expect(stdout).not.toMatch(/^#|`|\*\*/m);
    expect(stripVTControlCharacters(stdout)).toBe(stdout);
    expect(stdout.split('\n').every((line) => line.length <= 80)).toBe(true);
  });

  test('prints a guide by its name, and says how to install the lab where a command needs it', async () => {
    await using place = await aWorkspace();
    expect((await place.run('explain', 'grants')).stdout).toMatch(/^Grants\n/);
    expect((await place.run('explain', 'node-on-sqlite')).stdout).toContain('a package of its own, aisbf-check-lab');
  });

  test('--raw prints the Markdown source', async () => {
    await using place = await aWorkspace();
    expect((await place.run('explain', '--raw', 'node-on-another-database')).stdout).toMatch(/^# node-on-another-database\n/);
  });

  test('accepts a query without quotes', async () => {
    await using place = await aWorkspace();
    const { stdout, exitCode } = await place.run('explain', 'every', 'other', 'request', 'fails');
    expect(exitCode).toBe(0);
    expect(stdout.replace(/\s+/g, ' ')).toContain('First check: pin requests to each node and compare health');
    expect(stdout).toContain('aisbf-check lab --fault node-down -- aisbf-check diagnose');
  });

  test.each(symptomRows.map(({ symptom }) => symptom))(
    'the page of "%s" names a few findings, says how to list the others, and lists every fault with its title',
    async (symptom) => {
      const found = await resolveQuery(symptom, pages);
      const text = 'nearest' in found ? '' : (found.pages[0]?.text ?? '');
      const [beforeFaults = '', faultList = ''] = text.split('Faults that show it:');
      const named = [...beforeFaults.matchAll(/^- `([\w-]+)`/gm)].map(([, id]) => id);
      expect(named).toHaveLength(5);
      const here = pages.filter((page) => page.kind === 'finding' && page.symptom === symptom).map(({ id }) => id);
      expect(here).toEqual(expect.arrayContaining(named));
      expect(text).toContain(`${here.length - named.length} more: \`aisbf-check explain\` lists them`);
      expect(beforeFaults.split('\n').length).toBeLessThan(30);
      const faults = pages.filter((page) => page.kind === 'fault' && page.symptom === symptom);
      expect(faultList.trim().split('\n')).toEqual(faults.map(({ id, summary }) => `- \`${id}\`: ${summary}`));
    },
  );

  test("a search names the symptoms of its findings, and a symptom's command leads to the ticket's fault", async () => {
    await using place = await aWorkspace();
    const { stdout } = await place.run('explain', 'I added a rotation in the dashboard and the API says not found');
    expect(stdout.match(/^ {2}dashboard change not visible to API\n.*aisbf-check explain change-not-visible$/gm)).toHaveLength(1);
    expect(stdout).not.toContain('none of the four');
    expect((await place.run('explain', 'change-not-visible')).stdout).toContain('node-lacks-rotation');
  });

  test('prints the list of pages without an argument', async () => {
    await using place = await aWorkspace();
    const { stdout, exitCode } = await place.run('explain');
    expect(exitCode).toBe(0);
    expect(stdout).toMatch(/^every other request fails\n/);
    expect(stdout).toContain('route-matrix');
  });
});
