import type { Route } from 'aisbf-check/runs';
import { parseModel } from 'aisbf-check/runs';
import { omitUndefined } from '../../support/omit-undefined.js';
import type { Assertion } from '../../team-files/cluster-file/spec-calls.js';
import type { LabSpec } from '../../topology/spec.js';
import type { Spec } from './drill-specs.js';

/** The spec of a route stands in no spec file, so it gets this made-up file and position. */
const ROUTES_FILE = 'routes';
const GENERATED = { line: 1, column: 1, text: '' };

/** If a route lists no identities, it is enough that one can call it. */
function callersOf({ identities, listsIdentities, model }: Route, lab: LabSpec): readonly string[] {
  if (listsIdentities) return identities;
  const isOwn = parseModel(model)?.kind === 'user-provider';
  const able = lab.identities.filter(
    ({ kind, role, own, scope }) => scope !== 'mcp' && (isOwn ? own !== undefined : kind === 'global' || role === 'admin'),
  );
  return [...able.map(({ id }) => id).filter((id) => identities.includes(id)), ...identities].slice(0, 1);
}

export const routeName = ({ id }: Pick<Route, 'id'>): string => `route ${id}`;

export const isRoute = ({ file }: Spec): boolean => file === ROUTES_FILE;

export function specOfRoute(route: Route, lab: LabSpec): Spec {
  const { status, prompt = 'ping', content, streaming } = route.expect;
  const expect: Assertion[] = [{ kind: 'status', accepted: [status], at: GENERATED }];
  if (content !== undefined) expect.push({ kind: 'content', matcher: { matches: content }, at: GENERATED });
  const fields = { messages: [{ role: 'user', content: prompt }], ...(streaming && { stream: true }) };
  return {
    name: routeName(route),
    file: ROUTES_FILE,
    at: GENERATED,
    identities: callersOf(route, lab),
    on: 'all',
    steps: [{ action: { kind: 'chat', model: route.model, fields }, effect: 'spends', on: 'same', expect, captures: [], at: GENERATED }],
    cleanup: [],
    tags: [],
    severity: 'error',
    ...omitUndefined({ survives: route.survives }),
  };
}
