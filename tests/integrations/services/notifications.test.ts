import { once } from 'node:events';
import { createServer } from 'node:net';
import { createInterface } from 'node:readline';
import { notifySecrets, Redactor, Secret, startTimeLimit } from 'aisbf-check/runs';
import { SMTPServer, type SMTPServerOptions } from 'smtp-server';
import { afterEach, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { z } from 'zod';
import { dueAlerts } from '../../../packages/nightly/src/alerts/due-alerts.js';
import { type FindDueAlerts, type NotifyTarget, sendAlertsToAllChannels } from '../../../packages/nightly/src/alerts/send-through-all.js';
import type { FindingEpisode } from '../../../packages/nightly/src/history/episodes.js';
import { HistoryStore } from '../../../packages/nightly/src/history/store.js';
import { certificateFor } from '../../support/certificates.js';
import { CLOSED_URL } from '../../support/closed-url.js';
import { startForwardProxy } from '../../support/forward-proxy.js';
import { startReceivers } from '../nightly/receivers.js';
import { startGitHub, startPagerDuty, startService } from './services.js';

const AT = '2026-12-01T02:00:00.000Z';
const finding: FindingEpisode = {
  ...{ fingerprint: 'node-down: node n3', title: 'n3 is down', severity: 'error' },
  ...{ from: AT, seen: AT, until: null, runs: 1, before: 0, isWaived: false },
};
const another = { ...finding, fingerprint: 'node-down: node n4', title: 'n4 is down' };
const large = { ...finding, fingerprint: `node-down: ${'node aisbf-production-eu-west-1a,'.repeat(14)}`, title: '節'.repeat(200_000) };
const resolved = (episode: FindingEpisode): FindingEpisode => ({ ...episode, until: AT });

const secret = (value: string) => new Secret('SECRET', value);
const pagerdutyAt = (url: string) => ({ pagerduty: { url, routingKey: secret('routing-key') } });
const githubAt = (api: string) => ({ github: { api, repository: 'ops/shop', token: secret('github-token') } });
const emailAt = (url: string) => ({ email: { smtp: secret(url), from: 'checks@example.test', to: ['ops@example.test'] } });
const portOf = (address: unknown): number => z.object({ port: z.number() }).parse(address).port;

let store: HistoryStore;
beforeEach(() => {
  store = new HistoryStore(':memory:');
});
afterEach(() => store[Symbol.dispose]());

/** Sends the notifications of one run and returns its stderr. */
async function sendNotifications(
  channels: Partial<NotifyTarget['notify']>,
  episodes: readonly FindingEpisode[],
  env = {},
  limit = startTimeLimit(),
): Promise<string> {
  const notify = { remindAfterHours: 72, ...channels };
  const lines: string[] = [];
  const io = { env, now: () => new Date(AT), stderr: { write: (line: string) => lines.push(line) > 0 } };
  const dueFor: FindDueAlerts = (sent) => dueAlerts('shop', episodes, sent, { ...notify, now: io.now(), findings: new Map() });
  await sendAlertsToAllChannels({ name: 'shop', notify, redactor: new Redactor(notifySecrets(notify)) }, dueFor, store, io, limit);
  return lines.join('');
}

describe('PagerDuty', () => {
  test('large incidents page separately, and are resolved', async () => {
    await using service = await startPagerDuty();
    const incidents = [large, { ...large, fingerprint: `${large.fingerprint}node n15` }];
    await sendNotifications(pagerdutyAt(service.url), incidents);
    expect(service.pages).toHaveLength(2);
    await sendNotifications(pagerdutyAt(service.url), incidents.map(resolved));
    expect([...service.open]).toEqual([]);
  });

  test('resolves what an earlier version opened', async () => {
    await using service = await startPagerDuty();
    const fingerprint = 'n'.repeat(250);
    service.open.add(`shop/${fingerprint}`);
    store.addAlert('pagerduty', { cluster: 'shop', fingerprint, kind: 'worse', severity: 'critical', at: AT });
    await sendNotifications(pagerdutyAt(service.url), [resolved({ ...finding, fingerprint })]);
    expect([...service.open]).toEqual([]);
  });

  test('the alert stays open until all of its keys are resolved', async () => {
    await using service = await startService((body) => [body.includes('(now critical)') ? 400 : 202]);
    store.addAlert('pagerduty', { ...finding, cluster: 'shop', kind: 'reminder', at: AT });
    expect(await sendNotifications(pagerdutyAt(service.url), [resolved(finding)])).toContain('Failed to send');
    expect(service.accepted).toEqual([expect.stringContaining('(now error)')]);
  });

  test('a higher severity pages again, a reminder does not', async () => {
    await using service = await startPagerDuty();
    const notify = { ...pagerdutyAt(service.url), remindAfterHours: 0 };
    for (const severity of ['warning', 'error', 'critical', 'critical'] as const)
      await sendNotifications(notify, [{ ...finding, severity }]);
    await sendNotifications(notify, [resolved(finding)]);
    expect([service.pages, [...service.open]]).toEqual([['warning', 'error', 'critical'], []]);
  });
});

describe('GitHub', () => {
  test.each([
    { type: 'User', canPush: true },
    { type: 'User', canPush: false },
    { type: 'Bot', canPush: false },
  ])('finds its issue again among copies by others: %o', async (token) => {
    await using service = await startGitHub(token);
    const { issues, url } = service;
    await sendNotifications(githubAt(url), [large]);
    const ownIssue = issues[0] ?? expect.fail();
    while (issues.length < 120)
      issues.push({
        ...ownIssue,
        body: ownIssue.body.slice(-800),
        number: issues.length + 1,
        labels: [],
        user: { login: 'other', type: 'User' },
      });
    await sendNotifications(githubAt(url), [resolved(large)]);
    expect(issues.filter(({ state }) => state === 'closed').map(({ number }) => number)).toEqual([1]);
    await sendNotifications(githubAt(url), [large]);
    expect([issues.length, ownIssue.state]).toEqual([120, 'open']);
  });

  test.each([
    [{ 'retry-after': '90' }, '', 'retry after 90 s'],
    [{ 'retry-after': new Date(100_000).toUTCString() }, '', 'retry after 90 s'],
    [{ 'x-ratelimit-remaining': '0', 'x-ratelimit-reset': '610' }, '', 'retry after 600 s'],
    [{}, 'You have exceeded a secondary rate limit', 'retry after 60 s'],
  ])('a long rate limit stops all requests: %o %s', async (headers, message, expected) => {
    await using service = await startService(() => [403, { message }, { ...headers, date: new Date(10_000).toUTCString() }]);
    expect(await sendNotifications(githubAt(service.url), [finding, another])).toContain(expected);
    expect(service.statuses).toEqual([403]);
  });

  test('names the missing permission', async () => {
    await using service = await startService(() => [404]);
    expect(await sendNotifications(githubAt(service.url), [finding])).toContain('the permission "issues: write" in ops/shop');
  });
});

test('Slack gets no retry before Retry-After has passed', async () => {
  let freeAt: number | undefined;
  await using service = await startService(() => {
    freeAt ??= performance.now() + 950;
    return performance.now() < freeAt ? [429, {}, { 'retry-after': '1' }] : [200];
  });
  await sendNotifications({ slack: secret(service.url) }, [finding]);
  expect(service.statuses).toEqual([429, 200]);
});

test('Slack shows a title verbatim, and mentions nobody', async () => {
  const shown: string[] = [];
  await using service = await startService((body) => {
    const { text } = z.object({ text: z.string() }).parse(JSON.parse(body));
    shown.push(text.replace(/<.*?>/g, 'MARKUP').replaceAll('&lt;', '<').replaceAll('&gt;', '>').replaceAll('&amp;', '&'));
    return [200];
  });
  const title = 'n3 returns <!channel> &lt; <http://n3.test|here>';
  await sendNotifications({ slack: secret(service.url) }, [{ ...finding, title }]);
  expect(shown).toEqual([expect.stringContaining(title)]);
});

test.each(['/?sig=hidden', '/hook?version=1&sig=hidden'])('an error page that repeats %s shows no secret', async (path) => {
  await using service = await startService((_, { url = '' }) => [404, `Cannot POST ${url.replaceAll('&', '&amp;')}`]);
  const stderr = await sendNotifications({ teams: secret(`${service.url}${path}`) }, [finding]);
  expect(stderr).toContain('Cannot POST');
  expect(stderr).not.toContain('hidden');
});

test('a card stays below 28 KB', async () => {
  await using service = await startService((body) => [Buffer.byteLength(body) > 28_000 ? 413 : 202]);
  expect(await sendNotifications({ teams: secret(service.url) }, [large])).toBe('1 message sent to teams\n');
});

describe('many findings in one run', () => {
  const many = (count: number, base = finding) =>
    Array.from({ length: count }, (_, n) => ({ ...base, fingerprint: `spec ${n}`, title: `${n} ${base.title}` }));

  test('are one message in a chat or a mail, and one event each for a webhook', async () => {
    await using receivers = await startReceivers();
    const url = secret(receivers.url);
    const channels = { slack: url, teams: url, webhook: { url }, ...emailAt(receivers.smtp) };
    const counts = async (episodes: readonly FindingEpisode[]) =>
      (await sendNotifications(channels, episodes)).split('\n').filter(Boolean).toSorted();
    const expected = ['1 message sent to email', '1 message sent to slack', '1 message sent to teams', '20 messages sent to webhook'];
    expect(await counts(many(20))).toEqual(expected);
    expect(receivers.mails).toEqual([expect.stringMatching(/^Subject: New in shop: 20 findings\r?$.*^New: 19 n3 is down/ms)]);
    expect(await counts(many(20))).toEqual([]);
    expect(await counts(many(20).map(resolved))).toEqual(expected);
  });

  test('show the most urgent one in full, count each kind, and stay due until they are delivered', async () => {
    const statuses = [400];
    await using service = await startService(() => [statuses.pop() ?? 200]);
    const slack = { slack: secret(service.url) };
    expect(await sendNotifications(slack, many(20))).toContain('Failed to send "20 findings" to slack');
    await sendNotifications(slack, [...many(20).slice(0, 18), ...many(20).slice(18).map(resolved), { ...another, severity: 'critical' }]);
    const [lines = []] = service.accepted.map((body) => z.object({ text: z.string() }).parse(JSON.parse(body)).text.split('\n'));
    expect([...lines.slice(0, 4), lines.at(-1)]).toEqual([
      'New in shop: 19 findings; resolved: 2',
      'New in shop: n4 is down',
      'Severity: critical. Seen in 1 run since 2026-12-01 02:00 UTC.',
      'New: 0 n3 is down',
      'The report and the history have 5 more findings.',
    ]);
  });

  test('fit into one card of 28 KB, however long their titles are', async () => {
    await using service = await startService((body) => [Buffer.byteLength(body) > 28_000 ? 413 : 202]);
    expect(await sendNotifications({ teams: secret(service.url) }, many(200, { ...large, title: '節'.repeat(2_000) }))).toBe(
      '1 message sent to teams\n',
    );
  });

  test('keep their own keys in PagerDuty, so that each is resolved alone', async () => {
    await using service = await startPagerDuty();
    await sendNotifications(pagerdutyAt(service.url), many(5));
    await sendNotifications(pagerdutyAt(service.url), many(4).map(resolved));
    expect([...service.open]).toEqual(['shop/spec 4']);
  });
});

test('a rejected message is not repeated, blocks no other, and shows no secret', async () => {
  await using service = await startService((body, { url }) => (body.includes('n4') ? [400, `bad ${url}`] : [200]));
  const stderr = await sendNotifications({ slack: secret(`${service.url}/T0/secret-path`) }, [
    finding,
    { ...another, severity: 'critical' },
  ]);
  expect(service.statuses).toEqual([400, 200]);
  expect(stderr).toContain('Failed to send "n4 is down" to slack: HTTP 400 ("bad /…").');
});

test.each([
  [302, 'HTTP 302 (a redirect)'],
  [308, '1 message sent'],
])('a redirect succeeds only if it preserves the request body: %i', async (status, expected) => {
  await using service = await startService((_, { url }) => (url === '/hook' ? [status, {}, { location: '/other' }] : [200]));
  expect(await sendNotifications({ webhook: { url: secret(`${service.url}/hook`) } }, [finding])).toContain(expected);
});

test('silent servers block no other channel, and the next run delivers', async () => {
  await using receivers = await startReceivers();
  const closed: Promise<unknown>[] = [];
  const silent = createServer((socket) => closed.push(once(socket.resume(), 'close'))).listen(0, '127.0.0.1');
  onTestFinished(() => void silent.close());
  await once(silent, 'listening');
  const host = `127.0.0.1:${portOf(silent.address())}`;
  const timeUp = new AbortController();
  const channels = { slack: secret(`http://${host}`), ...emailAt(`smtp://${host}`), ...githubAt(receivers.url) };
  const first = sendNotifications(channels, [finding, another], {}, { signal: timeUp.signal, leftMs: () => 0 });
  await expect.poll(() => [store.alerts('shop', 'github').length, closed.length]).toEqual([2, 2]);
  timeUp.abort();
  expect(await first).toContain('Failed to send 2 messages to email: no response from the mail server (timed out).');
  await Promise.all(closed);
  for (const _ of ['next', 'after next']) await sendNotifications(emailAt(receivers.smtp), [finding, resolved(another)]);
  expect(receivers.mails.map((mail) => /^Subject: (.*)/m.exec(mail)?.[1])).toEqual([
    'New in shop: n3 is down',
    'Resolved in shop: n4 is down',
  ]);
});

test.each(['smtps', 'smtp'])('mail over %s is encrypted, and the certificate is verified', async (scheme) => {
  const encrypted: boolean[] = [];
  const server = new SMTPServer({
    ...certificateFor('127.0.0.1', 1),
    secure: scheme === 'smtps',
    authOptional: true,
    disableReverseLookup: true,
    onData: (stream, { secure }, done) => void stream.resume().on('end', () => encrypted.push(secure) && done()),
  });
  // The first client rejects the self-signed certificate and disconnects.
  server.on('error', () => undefined).listen(0, '127.0.0.1');
  onTestFinished(() => new Promise<void>((resolve) => server.close(resolve)));
  await once(server.server, 'listening');
  const url = `${scheme}://127.0.0.1:${portOf(server.server.address())}`;
  expect(await sendNotifications(emailAt(url), [finding], {}, { ...startTimeLimit(), leftMs: () => 0 })).toContain('certificate');
  await sendNotifications(emailAt(`${url}?tls.rejectUnauthorized=false`), [finding]);
  expect(encrypted).toEqual([true]);
});

describe('a mail server', () => {
  const reply = (responseCode: number) => Object.assign(new Error('no'), { responseCode });

  async function startSmtp(options: SMTPServerOptions): Promise<string> {
    const server = new SMTPServer({ authOptional: true, disableReverseLookup: true, disabledCommands: ['STARTTLS'], ...options });
    server.listen(0, '127.0.0.1');
    onTestFinished(() => new Promise<void>((resolve) => server.close(resolve)));
    await once(server.server, 'listening');
    return `127.0.0.1:${portOf(server.server.address())}`;
  }

  test.each([
    [451, '1 message sent'],
    [550, 'Failed to send'],
  ])('that responds with %i once: %s', async (code, expected) => {
    const replies = [reply(code)];
    const host = await startSmtp({ onMailFrom: (_from, _session, done) => done(replies.pop()) });
    expect(await sendNotifications(emailAt(`smtp://${host}`), [finding])).toContain(expected);
  });

  // This address reaches the server on loopback, but is not a loopback address.
  const ELSEWHERE = '0.0.0.0';

  test.each([
    [`me:secret@${ELSEWHERE}`, '', false],
    [`me:secret@${ELSEWHERE}`, '?ignoreTLS=true', false],
    [ELSEWHERE, '?secure=true', false],
    [ELSEWHERE, '?requireTLS=true', false],
    [ELSEWHERE, '?secureConnection=true', false],
    [ELSEWHERE, '?ssl=true&secure=true', false],
    [`me:secret@${ELSEWHERE}`, '?requireTLS=', false],
    [`me:secret@${ELSEWHERE}`, '?requireTLS=false', true],
    ['me:secret@127.0.0.1', '', true],
    [ELSEWHERE, '', true],
  ])('without TLS, at smtp://%s%s, gets the login and the mail: %s', async (authority, query, isSent) => {
    let logins = 0;
    const host = await startSmtp({
      onAuth(_login, _session, done) {
        logins += 1;
        done(null, { user: 'me' });
      },
    });
    const stderr = await sendNotifications(emailAt(`smtp://${host.replace('127.0.0.1', authority)}${query}`), [finding]);
    expect(stderr).toContain(isSent ? '1 message sent' : 'add ?requireTLS=false');
    expect(logins).toBe(isSent && authority.includes('@') ? 1 : 0);
  });

  test('that rejects the login gets no second attempt', async () => {
    let logins = 0;
    const host = await startSmtp({
      onAuth(_login, _session, done) {
        logins += 1;
        done(reply(535));
      },
    });
    expect(await sendNotifications(emailAt(`smtp://me:wrong@${host}`), [finding, another])).toContain('Failed to send 2 messages');
    expect(logins).toBe(1);
  });

  test('gets the mail of a local user, and no invalid address', async () => {
    const lines: string[] = [];
    // The library's server rejects every address without a host, which a machine's own mail server takes.
    const server = createServer((socket) => {
      socket.write('220 ready\r\n');
      createInterface({ input: socket })
        .on('error', () => socket.destroy())
        .on('line', (line) => {
          const isInMessage = lines.includes('DATA') && !lines.includes('.') && line !== '.';
          lines.push(line);
          if (!isInMessage) socket.write(line === 'DATA' ? '354 go on\r\n' : '250 ok\r\n');
        });
    }).listen(0, '127.0.0.1');
    onTestFinished(() => void server.close());
    await once(server, 'listening');
    const smtp = secret(`smtp://127.0.0.1:${portOf(server.address())}`);
    const email = { smtp, from: 'checks', to: ['root', 'On call', 'Ops <ops@example.test>, b@example.test'] };
    expect(await sendNotifications({ email }, [finding])).toMatch(
      /^Failed to send mail to On call: it is not a mail address.*\n1 message sent/,
    );
    expect(lines.filter((line) => /^(MAIL|RCPT|From)/.test(line))).toEqual([
      'MAIL FROM:<checks>',
      ...['root', 'ops@example.test', 'b@example.test'].map((address) => `RCPT TO:<${address}>`),
      expect.stringMatching(/^From: <?checks@/),
    ]);
    expect(await sendNotifications({ email: { ...email, from: 'AISBF check' } }, [finding, another])).toContain(
      'Please correct notify.email',
    );
  });

  test('that rejects one recipient: it is named once, and the others get their mail', async () => {
    const host = await startSmtp({ onRcptTo: ({ address }, _, done) => done(address.startsWith('ops') ? null : reply(550)) });
    const email = { ...emailAt(`smtp://${host}`).email, to: ['ops@example.test', 'oncal@example.test'] };
    expect(await sendNotifications({ email }, [finding, another])).toMatch(
      /^Failed to send mail to oncal@example.test: .*\n2 messages sent to email\n$/,
    );
  });
});

describe('behind a proxy', () => {
  test('every HTTP channel delivers', async () => {
    await using receivers = await startReceivers();
    await using proxy = await startForwardProxy({ hosts: { 'service.test:80': Number(new URL(receivers.url).port) }, login: 'me:p@ss' });
    const url = 'http://service.test';
    const channels = { slack: secret(url), teams: secret(url), webhook: { url: secret(url) }, ...pagerdutyAt(url), ...githubAt(url) };
    const env = { HTTP_PROXY: proxy.url.replace('//', '//me:p%40ss@'), ALL_PROXY: 'socks5://127.0.0.1:1' };
    expect((await sendNotifications(channels, [finding], env)).match(/1 message sent/g)).toHaveLength(5);
  });

  test.each([
    ['http', { login: 'me:pass' }, 'requires credentials (HTTP 407)'],
    ['https', { login: 'me:pass' }, 'requires credentials (HTTP 407)'],
    ['https', { refuses: 403 }, 'denies access to service.test:443 (HTTP 403)'],
    ['https', undefined, 'does not respond (connect ECONNREFUSED'],
  ])('the cause is named: %s %o', async (scheme, options, expected) => {
    await using proxy = await startForwardProxy({ hosts: {}, ...options });
    const url = options === undefined ? CLOSED_URL : proxy.url;
    const stderr = await sendNotifications(
      pagerdutyAt(`${scheme}://service.test`),
      [finding],
      { [`${scheme}_proxy`]: url },
      { ...startTimeLimit(), leftMs: () => 0 },
    );
    expect(stderr).toContain(`the proxy ${url} ${expected}`);
    expect(stderr).toContain('Please check HTTPS_PROXY');
  });
});
