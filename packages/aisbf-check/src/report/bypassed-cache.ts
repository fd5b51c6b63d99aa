import type { RunView } from '../judge/run-view.js';
import { plural } from '../model/plural.js';
import { cachedAnswerCaseOf, isLoggedChat } from '../specs/cached-answer-case.js';
import { specOf } from '../specs/spec-of.js';

function remedyOf({ ctx, cases }: RunView, specName: string): string | undefined {
  if (ctx.cluster.redis === undefined) return 'add "redis" to the cluster file, or "cache: allow" to the spec';
  const { check, part } = cachedAnswerCaseOf(specName);
  const lookup = cases.find(({ test }) => test.check === check && test.part === part)?.result;
  if (lookup === undefined) return 'add "cache: allow" to the spec, or run the check shared-cache';
  return lookup.data['because'] === 'may-fill-cache' ? lookup.reason : undefined;
}

/** An application may get an old answer to a logged request, so a pass says if the run could not look for one. */
export function remarkOnBypassedCache(view: RunView): readonly string[] {
  const { cluster, legacyStores } = view.ctx;
  if (legacyStores || cluster.redis?.responseCache === false) return [];
  const results = view.cases.flatMap(({ test, result }) => {
    const spec = specOf(cluster, test);
    return spec !== undefined && isLoggedChat(spec) ? { name: spec.name, hasPassed: result.status === 'pass' } : [];
  });
  const notPassed = new Set(results.filter(({ hasPassed }) => !hasPassed).map(({ name }) => name));
  const passed = [...new Set(results.map(({ name }) => name))].filter((name) => !notPassed.has(name));
  const [first, ...others] = passed.filter((name) => remedyOf(view, name) !== undefined);
  if (first === undefined) return [];
  const names = others.length === 0 ? `"${first}"` : `"${first}" and ${plural(others.length, 'other spec')}`;
  return [`${names} bypassed the response cache, which may hold an old response: ${remedyOf(view, first)}`];
}
