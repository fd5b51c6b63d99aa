import { isMap, map, numberIn, passed, text } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { Json } from '../../model/test-result.js';
import { decisiveExchange } from '../facts/gateway-responses.js';
import { comparisonOf } from '../rules/balancer-claim.js';
import { PATTERN_FIELDS } from './pattern-words.js';
import { onEachNode } from './traits.js';

type Field = (testCase: JudgedCase, view: RunView) => Json | undefined;

const arrivals = (testCase: JudgedCase, view: RunView): readonly number[] => decisiveExchange(view, testCase)?.http.arrivalsMs ?? [];

/** Fields that are not in the data of a result. */
const FIELDS: Readonly<Record<string, Field>> = {
  ...PATTERN_FIELDS,
  check: ({ cell }) => cell.check,
  part: ({ cell }) => cell.part,
  node: ({ cell }) => cell.node,
  identity: ({ cell }) => cell.identity,
  route: ({ cell }) => cell.route,
  entry: ({ cell }) => cell.entry,
  provider: (testCase) => testCase.factors.provider ?? text(testCase, 'provider'),
  comparison: comparisonOf,
  code: ({ verdict }) => verdict.code,
  reason: ({ verdict }) => verdict.reason,
  caller: (testCase) => text(testCase, 'identity'),
  store: (testCase) => (text(testCase, 'setting')?.startsWith('redis') === true ? 'Redis' : 'MySQL'),
  requestPath: (testCase, view) => decisiveExchange(view, testCase)?.request.path.replace(/\?.*/, ''),
  author: ({ basis }) => basis?.author,
  place: ({ cell }) => cell.node ?? (cell.entry === 'balancer' || cell.check === 'balancer-parity' ? 'the balancer' : 'a neighbour'),
  stranger: ({ cell }) => (cell.part?.startsWith('no-token') === true ? 'a caller without a token' : 'a caller with a made-up token'),
  model: (testCase, { ctx }) => ctx.cluster.routes.find(({ id }) => id === testCase.cell.route)?.model,
  /** The same test case on a node where it passes. */
  control(testCase, view) {
    const control = onEachNode(view, testCase).find(passed);
    return control && { ...control.verdict.data, node: control.cell.node ?? null };
  },
  arrived: (testCase, view) => ({ pieces: arrivals(testCase, view).length, ms: Math.round(arrivals(testCase, view).at(-1) ?? 0) }),
  skew(testCase) {
    const seconds = Math.round((numberIn(map(testCase, 'skewMs'), 'low') + numberIn(map(testCase, 'skewMs'), 'high')) / 2000);
    return `${Math.abs(seconds)} s ${seconds < 0 ? 'behind' : 'ahead of'}`;
  },
};

/** Reads `name`, `name.inner`, or the first of `name/other` that a test case has. */
export function fieldNamed(path: string): Field {
  const readers = path.split('/').map((one): Field => {
    const [name = '', ...inner] = one.split('.');
    const outer: Field = FIELDS[name] ?? (({ verdict }) => verdict.data[name]);
    return (testCase, view) => inner.reduce((value, key) => (isMap(value) ? value[key] : undefined), outer(testCase, view)) ?? undefined;
  });
  return readers.reduce((first, second) => (testCase, view) => first(testCase, view) ?? second(testCase, view));
}
