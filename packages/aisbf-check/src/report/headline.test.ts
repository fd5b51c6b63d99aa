import { describe, expect, it } from 'vitest';
import { aCheck, aFinding, judged, cluster as shop, viewOf } from '../../testing/report/a-view.js';
import type { Cluster } from '../cluster-file/cluster.js';
import { skippedForMissingSetting } from '../engine/results.js';
import { Secret } from '../model/secret.js';
import { buildDocument } from './build-document.js';
import { headlineOf } from './headline.js';

const secret = new Secret('X', 'x');
const route = { id: 'chat', model: 'autoselect:chat', identities: ['ops'], expect: { status: 200 } };
const identities = shop.identities.map((identity) => ({ ...identity, harness: identity.kind === 'user' }));
/** This cluster declares and allows everything, so the headline reports no gap. */
const WHOLE: Partial<Cluster> = { identities, mysql: { url: secret, writeUrl: secret }, routes: [route], allow: ['spends', 'mutates'] };

const green = judged({ check: 'node-health', node: 'n1' }, 'pass', 'fine');
const routeGreen = judged({ check: 'route-matrix', node: 'n1', route: 'chat' }, 'pass', 'fine');
type Judged = typeof green;
const withResult = (judged: Judged, result: Partial<Judged['result']>): Judged => ({
  ...judged,
  result: { ...judged.result, ...result },
});

const checks = [
  aCheck('node-health'),
  aCheck('shared-cache', [['spends']]),
  aCheck('shared-database', [['mutates'], ['spends']]),
  aCheck('balancer-parity'),
  aCheck('route-matrix', [['spends']]),
];

interface Case {
  readonly completionsForAll?: number;
  readonly cluster?: Partial<Cluster>;
  readonly without?: readonly (keyof Cluster)[];
  readonly notApplicable?: readonly { readonly check: string; readonly why: string }[];
  readonly findings?: Parameters<typeof buildDocument>[1]['findings'];
}

function documentOf(
  cases: readonly Judged[],
  { cluster = {}, without = [], notApplicable = [], findings = [], completionsForAll }: Case = {},
) {
  const view = viewOf(cases);
  const whole: Cluster = { ...view.ctx.cluster, ...WHOLE, ...cluster };
  for (const key of without) Reflect.deleteProperty(whole, key);
  const started = { ...view.record.started, cluster: whole };
  const planned =
    view.record.planned === undefined
      ? undefined
      : {
          ...view.record.planned,
          notApplicable: [...view.record.planned.notApplicable, ...notApplicable],
          ...(completionsForAll === undefined ? {} : { completionsForAll }),
        };
  const record = { ...view.record, started, ...(planned === undefined ? {} : { planned }) };
  return buildDocument(
    { ...view, record, ctx: { ...view.ctx, cluster: whole } },
    { findings, explained: new Set() },
    { checks, record: null },
  );
}

const lineOf = (...of: Parameters<typeof documentOf>): string => {
  const headline = headlineOf(documentOf(...of));
  return headline === undefined ? '' : `${headline.word}  ${headline.text}`;
};

describe('coverage in the headline', () => {
  it('counts passed tests, and reports no gap if everything is declared and allowed', () => {
    expect(lineOf([green, routeGreen])).toBe('PASS  2 tests passed in 2 of 3 checks. Declared tests: 1 of 1 passed.');
  });

  it.each<[string, string, Case]>([
    ['database', 'database (add "mysql" to the cluster file)', { without: ['mysql'] }],
    ['an account that writes', 'database writes (add "mysql.writeUrl" to the cluster file)', { cluster: { mysql: { url: secret } } }],
    ['mutates', 'database writes (add --allow mutates)', { cluster: { allow: ['spends'] } }],
    ['cache', 'cache (add "redis" to the cluster file)', { without: ['redis'] }],
    ['balancer', 'balancer (add "entry" to the cluster file)', { without: ['entry'] }],
    ['routes', 'routes (add "routes" to the cluster file)', { cluster: { routes: [] } }],
    ['spends', 'cache (add --allow spends), routes (add --allow spends)', { cluster: { allow: ['mutates'] } }],
    [
      'completions',
      'every identity on every node (budget of 100 chats)',
      { cluster: { budget: { completions: 100 } }, completionsForAll: 288 },
    ],
    [
      'a global identity',
      'provider lists (add a global token)',
      { cluster: { identities: identities.filter(({ kind }) => kind === 'user') } },
    ],
    ['a test user', 'database writes (add a test user)', { cluster: { identities: shop.identities } }],
  ])('without %s: %s', (_name, missing, one) => {
    const declared = one.cluster?.routes === undefined ? ' Declared tests: 1 of 1 passed.' : '';
    expect(lineOf([green, routeGreen], one)).toBe(`PASS  2 tests passed in 2 of 3 checks.${declared} Not tested: ${missing}.`);
    for (const { example } of documentOf([green], one).coverage.notCovered) expect(example).toMatch(/: |--allow/);
  });

  it('names the missing setting if no test case of a check has a result', () => {
    const reach = judged({ check: 'balancer-parity', node: 'n1', entry: 'balancer', part: 'reach' }, 'not-evaluated', '');
    const write = judged({ check: 'shared-cache', node: 'n1', part: 'write' }, 'not-evaluated', '');
    const cases = [
      green,
      routeGreen,
      withResult(reach, skippedForMissingSetting('upstreamHeader', 'no header')),
      withResult(write, skippedForMissingSetting('routes', 'no route')),
    ];
    expect(lineOf(cases)).toContain(
      'Not tested: nodes behind the balancer (add "entry.upstreamHeader" to the cluster file). This run did not verify that the nodes use Redis',
    );
  });

  it.each([
    ['completed', 'the chats of that test failed or were not sent; remove the cause at their provider.'],
    ['provider-error', 'none of the test chats completed; add a spec whose route works.'],
  ])('advises on an untested store if the chat of a spec gave "%s"', (meaning, advice) => {
    const spec = withResult(judged({ check: 'specs', node: 'n1', part: 'greets' }, 'pass', 'fine'), { data: { meaning } });
    const write = judged({ check: 'shared-cache', node: 'n1', part: 'write' }, 'not-evaluated', '');
    expect(lineOf([green, spec, withResult(write, { data: { because: 'would-trip-cooldown' } })])).toContain(advice);
  });

  it('asks for a user token, and not for a global one, if a check lacks a user', () => {
    const reach = judged({ check: 'balancer-parity', node: 'n1', entry: 'balancer', part: 'reach' }, 'not-evaluated', '');
    const line = lineOf([green, routeGreen, withResult(reach, skippedForMissingSetting('user', 'no user'))]);
    expect(line).toContain('nodes behind the balancer (add a user token)');
  });

  it('is shown for a run with warnings, but not for a failed run', () => {
    expect(lineOf([green, routeGreen], { findings: [aFinding({ severity: 'warning' })] })).toMatch(
      /^WARN {2}1 warning; 2 tests passed in 2 of 3 checks/,
    );
    expect(headlineOf(documentOf([green], { findings: [aFinding()] }))).toBeUndefined();
  });
});

describe('exit code 2 names the check, why, and what to do', () => {
  const cache = judged({ check: 'shared-cache', node: 'n1' }, 'not-evaluated', 'the budget is used up');
  const because = (why: string, more: Judged['result']['data'] = {}): Judged => withResult(cache, { data: { because: why, ...more } });

  it.each<[string, Judged, Partial<Cluster>, string]>([
    [
      'a budget',
      because('budget'),
      {},
      'The required check "shared-cache" has no result (the budget is used up). Raise the budget in the cluster file',
    ],
    ['an interruption', because('interrupted'), {}, 'Run it again and let it finish.'],
    ['harm', because('would-trip-cooldown'), {}, 'Fix the earlier provider failure'],
    [
      'an allowance that the verdict names',
      because('effect-not-allowed', { allow: 'mutates or spends' }),
      { require: ['shared-cache'], allow: [] },
      'Run it with --allow mutates or --allow spends.',
    ],
    [
      'an allowance that the check needs',
      because('effect-not-allowed'),
      { require: ['shared-cache'], allow: [] },
      'Run it with --allow spends.',
    ],
    [
      'a declaration that is demanded',
      withResult(cache, skippedForMissingSetting('routes', 'no route is declared')),
      { require: ['shared-cache'] },
      'no route is declared; add routes: ["autoselect/chat-default"]). Add that line to the cluster file, or remove shared-cache from require.',
    ],
  ])('%s', (_name, judged, cluster, text) => {
    const line = lineOf([green, judged], { cluster });
    expect(line).toMatch(/^INCONCLUSIVE {2}The required check "shared-cache" has no result /);
    expect(line).toContain(text);
    expect(line).toContain('1 test passed in 1 of 3 checks');
  });

  it('for a required check whose setting is missing', () => {
    const one = {
      cluster: { require: ['node-health', 'shared-cache'] },
      notApplicable: [{ check: 'shared-cache', why: 'no Redis is declared; declare redis: { url: "x" }' }],
    };
    expect(documentOf([green], one)).toMatchObject({ exitCode: 2, inconclusive: [{ check: 'shared-cache', testCases: 0 }] });
    expect(lineOf([green], one)).toContain(
      'The required check "shared-cache" has no result (no Redis is declared; declare redis: { url: "x" }). Add that line to the cluster file, or remove shared-cache from require.',
    );
  });

  it('for a required check that no setting would enable', () => {
    const one = { cluster: { require: ['shared-cache'] }, notApplicable: [{ check: 'shared-cache', why: 'it takes two nodes' }] };
    expect(lineOf([green], one)).toContain(
      'it takes two nodes). Remove shared-cache from require, or see aisbf-check explain shared-cache.',
    );
  });

  it('for a mistyped id', () => {
    expect(lineOf([green], { cluster: { require: ['node-heath'] } })).toContain(
      'The required check "node-heath" has no result (unknown check (did you mean node-health?)). Correct it under require',
    );
  });

  it('describes the first of several checks in full, and only names the others', () => {
    const open = judged({ check: 'node-health', node: 'n2' }, 'unknown', 'no telling');
    expect(lineOf([green, open, because('budget')])).toMatch(/The required check "node-health" .* Also without a result: shared-cache\./);
  });

  it('says so if nothing could be evaluated', () => {
    expect(lineOf([judged({ check: 'node-health', node: 'n1' }, 'not-applicable', 'x')])).toMatch(
      /^INCONCLUSIVE {2}Nothing could be evaluated/,
    );
  });
});
