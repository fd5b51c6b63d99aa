import { SPECS_CHECK } from '../../model/spec.js';

interface NamedTest {
  readonly node?: string | undefined;
  readonly entry?: string | undefined;
  readonly identity?: string | undefined;
  /** The name of the spec. */
  readonly part?: string | undefined;
  readonly vantage?: string | undefined;
}

/** Describes where and as whom a test ran, such as `on aisbf-1 as shop`. Returns an empty string for a spec that only reads MySQL or Redis. */
export function targetText({ node, entry, identity, vantage }: NamedTest): string {
  const target = entry === 'balancer' ? 'the balancer' : node;
  return [target && `on ${target}`, identity && `as ${identity}`, vantage && `from ${vantage}`].filter(Boolean).join(' ');
}

export const specTestName = (test: NamedTest): string => [test.part, targetText(test)].filter(Boolean).join(' > ');

type NamedCase = NamedTest & { readonly check: string; readonly route?: string | undefined };

/** In the name of a test that failed, these parts of an id would read as its result. */
const PART_SUBJECTS: ReadonlyMap<string, string> = new Map([
  ['identities/accepted', 'token'],
  ['dashboard-session/honoured', 'session'],
  ['database-state/writable', 'writes'],
  ['node-health/steady', 'repeated requests'],
]);

/** Names a test of a spec or of a check, such as `route-matrix > route "chat" on aisbf-1 as shop`. */
export function testName(test: NamedCase, checkTitle = test.check): string {
  if (test.check === SPECS_CHECK) return specTestName(test);
  const { check, route } = test;
  const part = PART_SUBJECTS.get(`${check}/${test.part}`) ?? test.part;
  const details = [route && `route "${route}"`, targetText(test), part && `(${part})`].filter(Boolean).join(' ');
  return [checkTitle, details].filter(Boolean).join(' > ');
}
