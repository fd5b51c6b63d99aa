import { describe, expect, it } from 'vitest';
import { context } from '../../../../testing/checks/context.js';
import type { Exchange } from '../../../contracts/exchange.js';
import { exchangeOf } from '../../../contracts/exchange.js';
import { asIdentity, asNobody, getRequest, toNode } from '../../../engine/probes/http.js';
import type { ErrorClass, Outcome } from '../../../model/observation.js';
import { detectConstantSlowness } from '../../../patterns/slowness.js';
import { needsMoreOutagePolls, outagesOf } from './outages.js';
import { overloadRejectionsOf } from './overload.js';
import { detectLostLargeResponses, responseSizesOf } from './sizes.js';
import { slowTransferOf } from './transfer.js';
import { findWorkerDisagreement, hasErrors } from './workers.js';

const ctx = context();
let nth = 0;

interface Came {
  readonly status?: number;
  readonly body?: string;
  readonly lost?: ErrorClass;
  readonly tookMs?: number;
  readonly path?: string;
  readonly as?: string;
}

const sentAt = (fromMs: number, { status = 200, body = '{}', lost, tookMs = 5, path = '/', as }: Came = {}): Exchange => {
  const bearer = as === undefined ? asNobody : asIdentity(as);
  const request = getRequest(ctx, { to: toNode('n1'), bearer, path, nth: ++nth });
  const headers = { 'content-type': body.startsWith('{') ? 'application/json' : 'text/plain' };
  const outcome: Outcome =
    lost === undefined
      ? { kind: 'answered', answer: { kind: 'http', status, headers, body, truncated: false, headersMs: tookMs } }
      : { kind: 'unanswered', class: lost, message: '' };
  return exchangeOf(request, { question: request, outcome, attempt: 1, round: 1, at: '', atMs: fromMs, durationMs: tookMs });
};

const every = (count: number, gapMs: number, came: (index: number) => Came | undefined): readonly Exchange[] =>
  Array.from({ length: count }, (_, index) => sentAt(index * gapMs, came(index)));

describe('outage detection', () => {
  const refused = { lost: 'refused' } as const;

  it.each([2, 5])('reports a node that is down for %i s at a time', (seconds) => {
    const own = every(200, 100, (index) => (Math.floor((index * 100) / (1000 * seconds)) % 3 === 1 ? refused : undefined));
    expect(outagesOf(own)).toMatchObject({ outages: Math.ceil((20 / seconds - 1) / 3), isBack: true });
  });

  it('keeps watching a node that has not come back or whose pattern is still unclear', () => {
    expect(needsMoreOutagePolls(every(50, 100, (index) => (index > 40 ? refused : undefined)))).toBe(true);
    expect(needsMoreOutagePolls(every(50, 100, (index) => (index === 40 ? refused : undefined)))).toBe(true);
  });

  it.each([3, 5])('does not treat the loss of 1 connection in %i as an outage, and stops watching', (k) => {
    const own = every(60, 100, (index) => (index % k === 0 ? { lost: 'reset' } : undefined));
    expect(outagesOf(own)).toBeUndefined();
    expect(needsMoreOutagePolls(own)).toBe(false);
  });

  it('ignores a single reset connection', () => {
    const own = every(60, 100, (index) => (index === 7 ? { lost: 'reset' } : undefined));
    expect([outagesOf(own), needsMoreOutagePolls(own)]).toEqual([undefined, false]);
  });
});

describe('a proxy that rejects one kind of request', () => {
  const page = { status: 503, body: 'Down for maintenance' };
  const own = every(60, 100, (index) => (index % 3 === 0 ? { ...page, path: '/api/u/ada/models' } : undefined));

  it('is neither an outage nor a concurrency limit, and is not watched', () => {
    expect([outagesOf(own), overloadRejectionsOf(own), needsMoreOutagePolls(own)]).toEqual([undefined, undefined, false]);
  });

  it('counts as a failure pattern if the same requests are served at other times', () => {
    const alike = every(60, 100, (index) => (index % 3 === 0 ? page : undefined));
    expect(overloadRejectionsOf(alike)).toMatchObject({ limit: 0 });
  });
});

describe('size-dependent response loss', () => {
  const lengthOf = (index: number): number => [80, 230, 700, 2800, 9000][index % 5] ?? 0;
  const pathOf = (index: number): string => `/${lengthOf(index)}`;
  const elsewhere = every(5, 10, (index) => ({ path: pathOf(index), body: 'x'.repeat(lengthOf(index)) }));
  const lengths = responseSizesOf([elsewhere]);
  const losing = (isLost: (length: number, index: number) => boolean) =>
    every(20, 10, (index) =>
      isLost(lengthOf(index), index)
        ? { path: pathOf(index), lost: 'headers-timeout' }
        : { path: pathOf(index), body: 'x'.repeat(lengthOf(index)) },
    );

  it.each([
    [600, 230, 700],
    [2000, 700, 2800],
    [8000, 2800, 9000],
  ])('is detected above %i bytes', (limit, arrivedBytes, stalledBytes) => {
    expect(
      detectLostLargeResponses(
        losing((length) => length > limit),
        lengths,
      ),
    ).toMatchObject({ arrivedBytes, stalledBytes });
  });

  it('is also detected if responses are truncated', () => {
    const own = losing(() => false).map((sent) => {
      const { http } = sent;
      return http === undefined || http.body.length < 1000 ? sent : { ...sent, http: { ...http, incomplete: true } };
    });
    expect(detectLostLargeResponses(own, lengths)).toMatchObject({ arrivedBytes: 700, stalledBytes: 2800 });
  });

  it.each(['refused', 'reset'] as const)('is not reported if the node is down early in the run, with connections %s', (lost) => {
    const isDown = (index: number): boolean => index > 1 && index < 12;
    const own = every(20, 10, (index) => ({
      path: '/230',
      body: 'x'.repeat(230),
      ...(isDown(index) ? { lost: index < 5 ? 'reset' : lost } : {}),
    }));
    expect(detectLostLargeResponses(own, lengths)).toBeUndefined();
  });

  it('is not reported for bodies shorter than their headers, which a node loses while it waits for its store', () => {
    expect(
      detectLostLargeResponses(
        losing((length) => length !== 230),
        lengths,
      ),
    ).toBeUndefined();
  });

  it('is not reported if responses of any size are lost', () => {
    expect(
      detectLostLargeResponses(
        losing((_, index) => index % 3 === 0),
        lengths,
      ),
    ).toBeUndefined();
    expect(
      detectLostLargeResponses(
        losing((length) => length < 100),
        lengths,
      ),
    ).toBeUndefined();
  });
});

describe('a 503 for overload', () => {
  const busy = { status: 503, body: 'Service Unavailable', tookMs: 1 };

  it.each([1, 2, 3])('reveals a limit of %i concurrent requests', (limit) => {
    const waves = Array.from({ length: 20 }, (_, wave) =>
      Array.from({ length: 1 + (wave % 4) }, (__, at) => sentAt(wave * 100 + at, at >= limit ? busy : { tookMs: 40 })),
    );
    expect(overloadRejectionsOf(waves.flat())).toMatchObject({ limit });
  });

  it('reveals no limit if single requests get it too', () => {
    expect(overloadRejectionsOf(every(40, 100, (index) => (index % 4 === 0 ? busy : undefined)))).toMatchObject({ limit: 0 });
  });

  it("is ignored in AISBF's own format, which means that a provider is unavailable", () => {
    const own = every(40, 100, (index) => (index % 4 === 0 ? { status: 503, body: '{"detail":"Provider"}' } : undefined));
    expect(overloadRejectionsOf(own)).toBeUndefined();
  });
});

describe('identical requests', () => {
  const fails = { status: 500, body: 'Internal Server Error' };
  const failing = every(24, 10, (index) => (index % 4 === 0 ? fails : undefined)).map((sent) => ({
    ...sent,
    request: { ...sent.request, fresh: true },
  }));

  it('reveal a failing worker if they fail alternately, unless other nodes have errors too', () => {
    expect(findWorkerDisagreement(ctx, failing)).toMatchObject({ differsIn: 'errors', of: 24 });
    expect(findWorkerDisagreement(ctx, failing, hasErrors(failing))).toBeUndefined();
  });

  it('reveal nothing about workers if they always fail while others never do', () => {
    const own = every(24, 10, (index) => (index % 2 === 0 ? { ...fails, path: '/api/u/alice/none/models' } : undefined));
    expect(
      findWorkerDisagreement(
        ctx,
        own.map((sent) => ({ ...sent, request: { ...sent.request, fresh: true } })),
      ),
    ).toBeUndefined();
  });

  it('reveal a worker with other configuration files if their provider lists alternate', () => {
    const own = every(12, 10, (index) => ({ body: `{"providers":["alpha"${index % 4 === 0 ? '' : ',"beta"'}]}` }));
    expect(findWorkerDisagreement(ctx, own)).toMatchObject({ differsIn: 'configuration', of: 12 });
  });
});

describe('a token', () => {
  const unknown = { as: 'alice', status: 403, body: '{"error":"Invalid authentication token"}' };
  const known = { as: 'alice', status: 400, body: '{"detail":"Invalid config type."}' };

  it.each([2, 3, 8])('that is unknown on 1 connection in %i reveals workers with another database', (k) => {
    expect(
      findWorkerDisagreement(
        ctx,
        every(24, 10, (index) => (index % k === 0 ? unknown : known)),
      ),
    ).toMatchObject({ differsIn: 'database', of: 24 });
  });

  it('that is global and sometimes unknown reveals workers with other configuration files', () => {
    const own = every(24, 10, (index) => ({ ...(index % 3 === 0 ? unknown : { status: 200 }), as: 'ops' }));
    expect(findWorkerDisagreement(ctx, own)).toMatchObject({ differsIn: 'configuration', of: 24 });
  });

  it('that is always unknown, while others are always known, reveals nothing about workers', () => {
    expect(
      findWorkerDisagreement(
        ctx,
        every(24, 10, (index) => (index % 3 === 0 ? unknown : { ...known, as: 'root1' })),
      ),
    ).toBeUndefined();
  });

  it('that was revoked during the run reveals nothing about workers', () => {
    expect(
      findWorkerDisagreement(
        ctx,
        every(24, 10, (index) => (index > 12 ? unknown : known)),
      ),
    ).toBeUndefined();
  });
});

describe('a node counts as slow', () => {
  const responses = (ms: number, count = 6): readonly Exchange[] => every(count, 10, () => ({ tookMs: ms }));

  it('if its fastest response takes 200 ms and many times as long as that of another node', () => {
    expect(detectConstantSlowness(responses(200), [...responses(180), ...responses(20)])).toMatchObject({ ms: 200, othersMs: 20, of: 6 });
  });

  it.each([
    ['one response comes in time', [...responses(1200), ...responses(190, 1)], [responses(20)]],
    ['all nodes are slow', responses(1200), [responses(900)]],
    ['there is no other node', responses(1200), []],
    ['few responses came', responses(1200, 5), [responses(20)]],
  ])('but not if %s', (_, own, others) => {
    expect(detectConstantSlowness(own, others.flat())).toBeUndefined();
  });
});

describe('a link with low bandwidth', () => {
  const long = (tookMs: number): readonly Exchange[] =>
    every(3, 10, () => ({ tookMs, body: JSON.stringify({ detail: 'x'.repeat(9000) }) }));
  const underWay = (ms: number): readonly Exchange[] => long(5).map((sent) => ({ ...sent, toMs: sent.toMs + ms }));

  it('is detected if every long response transfers more slowly than from another node', () => {
    expect(slowTransferOf(underWay(2300), [underWay(4)])).toMatchObject({ ms: 2300, othersMs: 4 });
  });

  it.each([
    ['one long response arrives immediately', [...underWay(2300), ...underWay(50)], [underWay(4)]],
    ['all nodes are equally slow', underWay(2300), [underWay(1900)]],
    ['no other node sent a long response', underWay(2300), [every(5, 10, () => undefined)]],
  ])('is not reported if %s', (_, own, others) => {
    expect(slowTransferOf(own, others)).toBeUndefined();
  });
});
