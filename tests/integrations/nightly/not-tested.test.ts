import { expect, onTestFinished, test } from 'vitest';
import { aWorkspace } from '../../cli/command-line.js';
import { startTinyNode, type TinyNode, tinyClusterFile } from '../../cli/tiny-node.js';
import { startReceivers } from './receivers.js';

const PASSING = '- { name: root, request: GET / }\n';

async function aNightlyJob() {
  const [workspace, receivers, node] = await Promise.all([aWorkspace(), startReceivers(), startTinyNode()]);
  for (const resource of [workspace, receivers, node]) onTestFinished(async () => resource[Symbol.asyncDispose]());

  /** Returns the exit code, followed by the messages to Slack. `moreLines` come directly after the line of Slack. */
  async function night(specs: string, moreLines = ''): Promise<readonly unknown[]> {
    await workspace.write('a.yaml', specs);
    await workspace.write('aisbf-check.yaml', `${tinyClusterFile([node])}specs: [a.yaml]\nnotify:\n  slack: "\${SLACK}"\n${moreLines}`);
    const { exitCode } = await workspace.runWith({ SLACK: `${receivers.url}/slack` }, 'nightly', '--check', 'specs');
    return [exitCode, ...receivers.received.splice(0).map(({ body }): unknown => JSON.parse(body).text)];
  }
  return { night, workspace };
}

test('a failing spec that is skipped or deleted is no longer tested, and is resolved only when it passes', async () => {
  const { night, workspace } = await aNightlyJob();
  const capital = (keys: string): string => `${PASSING}- { name: capital, request: GET /, ${keys} }`;
  const untested = expect.stringMatching(/^No longer tested in tiny.*: Spec "capital" fails/);
  expect(await night(capital('expect: { body: Paris }'))).toEqual([1, expect.stringMatching(/^New /)]);
  expect(await night(capital('skip: later'))).toEqual([0, untested]);
  expect(await night(PASSING)).toEqual([0]);
  expect((await workspace.run('history', '--cluster-name', 'tiny --check specs')).stdout).toMatch(
    /^UNTESTED .*"capital".*no longer tested/m,
  );
  expect(await night(capital('expect: { body: Paris }'))).toEqual([1, expect.stringMatching(/^New /)]);
  expect(await night(PASSING)).toEqual([0, untested]);
  expect(await night(capital('expect: { status: 200 }'))).toEqual([0, expect.stringMatching(/^Resolved .*"capital"/)]);
});

test('PagerDuty gets no event for an untested finding, a page when it returns, and a resolution when its node is removed', async () => {
  await using workspace = await aWorkspace();
  await using receivers = await startReceivers();
  await using healthy = await startTinyNode({ pages: { '/stock': {} } });
  await using broken = await startTinyNode();
  async function night(nodes: readonly TinyNode[], keys = '') {
    const specs = `specs: [{ name: root, request: GET / }, { name: stock, request: GET /stock, ${keys} }]`;
    const notify = `notify: { pagerduty: { routingKey: "\${KEY}", url: "${receivers.url}" } }`;
    await workspace.write('aisbf-check.yaml', `${tinyClusterFile(nodes)}${specs}\n${notify}`);
    const { stderr } = await workspace.runWith({ KEY: 'a'.repeat(32) }, 'nightly', '--check', 'specs');
    return { stderr, events: receivers.received.splice(0).map(({ body }): unknown => JSON.parse(body).event_action) };
  }
  expect(await night([healthy, broken])).toMatchObject({ events: ['trigger'] });
  expect(await night([healthy, broken], 'skip: later')).toEqual({ events: [], stderr: expect.not.stringContaining('sent to') });
  expect(await night([healthy, broken])).toMatchObject({ events: ['trigger'] });
  expect(await night([healthy])).toEqual({ events: ['resolve'], stderr: expect.stringMatching(/^RESOLVED .*removed: node n2/m) });
  expect(await night([healthy])).toEqual({ events: [], stderr: expect.not.stringContaining('RESOLVED') });
});

const couldNotTest = (why: string, title = 'Could not run the specs and checks'): unknown =>
  expect.stringMatching(new RegExp(`^New in tiny: ${title}.*${why}`, 's'));

test('a job that cannot test says so once, and again when it can', async () => {
  const { night } = await aNightlyJob();
  const withChat = `${PASSING}- { name: chat, as: ops, chat: { model: p/m, prompt: hi } }`;
  expect(await night(PASSING.replace('request', 'reqest'))).toEqual([78, couldNotTest('a.yaml:1:')]);
  expect(await night(withChat, 'require: [specs]')).toEqual([2]);
  expect(await night(PASSING)).toEqual([0, expect.stringMatching(/^Resolved in tiny: The specs and checks are running again\n.* 2 runs/)]);
  expect(await night(withChat, 'require: [specs]')).toEqual([2, couldNotTest('--allow spends', 'Some specs did not run')]);
});

test.each([
  ['routes: [a, "b', 'aisbf-check.yaml:'],
  [`mysql: { url: "\${UNSET}" }`, 'UNSET'],
  [`  teams: "\${UNSET}"`, 'UNSET'],
])('the mistake %s in the cluster file is notified', async (line, why) => {
  const { night } = await aNightlyJob();
  expect(await night(PASSING, line)).toEqual([78, couldNotTest(why)]);
});
