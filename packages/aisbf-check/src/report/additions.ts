import { isAuthenticationOff } from '../checks/core/choices.js';
import { DECLARATIONS, type DeclarationName } from '../checks/core/declare.js';
import { isUndeclared } from '../checks/core/results.js';
import type { Cluster } from '../cluster-file/cluster.js';
import { groupedBy, text, unique } from '../judge/result-queries.js';
import type { JudgedCase, RunView } from '../judge/run-view.js';
import { omitUndefined } from '../model/omit-undefined.js';
import { Secret } from '../model/secret.js';

/** A line of the cluster file, or an option, that would make the run test more. */
export interface Addition {
  /** `mysql:`, `a global token`, `--allow spends`. */
  readonly label: string;
  /** Of a line of the cluster file: what to write. */
  readonly example?: string;
  /** Ids of the checks that it adds or completes. */
  readonly checks: readonly string[];
}

/** For declarations that share their key with others, or whose key is long. */
const LABELS: Readonly<Partial<Record<DeclarationName, string>>> = {
  global: 'a global token',
  user: 'a user token',
  testUser: 'a test user',
  dashboard: 'a dashboard login',
  directRoute: "a user's own route",
  company: 'two direct routes',
  latency: 'maxLatencyMs:',
  tokens: 'maxTokens:',
  streaming: 'streaming:',
  prompt: 'prompt:',
};

const isName = (name: string): name is DeclarationName => Object.hasOwn(DECLARATIONS, name);

/** The first declaration whose example a reason quotes. Records keep only the reason of a check that did not apply. */
export const declarationIn = (reason: string): DeclarationName | undefined =>
  Object.keys(DECLARATIONS)
    .filter(isName)
    .find((name) => reason.includes(DECLARATIONS[name].example));

/** What a person calls a declaration. */
export const labelOf = (name: DeclarationName): string => LABELS[name] ?? `${DECLARATIONS[name].key}:`;

const lacksPermission = ({ verdict }: JudgedCase): boolean => verdict.data['because'] === 'effect-not-allowed';

/** Whether a test case was skipped only for lack of a declaration or a permission. */
export const needsAddition = (testCase: JudgedCase): boolean =>
  testCase.verdict.status === 'not-evaluated' && (isUndeclared(testCase.verdict) || lacksPermission(testCase));

const UNSET = new Secret('UNSET', '');
const PLACEHOLDERS: Readonly<Partial<Record<DeclarationName, Partial<Cluster>>>> = {
  mysql: { mysql: { url: UNSET, writeUrl: UNSET } },
  testUser: { identities: [{ id: 'probe', kind: 'user', username: 'probe', harness: true, token: UNSET }] },
  entry: { entry: { url: 'http://balancer.invalid' } },
};

/** A check names only the first thing that it lacks. It must not be promised where it would then name a second. */
function isEnough(name: DeclarationName, check: string, { ctx, checks }: RunView): boolean {
  const placeholder = PLACEHOLDERS[name];
  return (
    placeholder === undefined ||
    checks?.find(({ id }) => id === check)?.notApplicable({ ...ctx, cluster: { ...ctx.cluster, ...placeholder } }) === undefined
  );
}

type Need = Omit<Addition, 'checks'> & { readonly check: string };

/** A cluster without authentication has no users, so these cannot be added to its file. */
const NEEDS_A_USER: readonly (DeclarationName | undefined)[] = ['user', 'testUser', 'directRoute', 'company'];

function declarationNeeded(check: string, reason: string, view: RunView): readonly Need[] {
  const named = declarationIn(reason);
  if (isAuthenticationOff(view.ctx.cluster) && NEEDS_A_USER.includes(named)) return [];
  const name = named === 'writeUrl' && view.ctx.cluster.mysql === undefined ? 'mysql' : named;
  return name === undefined || !isEnough(name, check, view) ? [] : [{ check, label: labelOf(name), example: DECLARATIONS[name].example }];
}

function permissionNeeded(skipped: JudgedCase, { ctx, seen, checks }: RunView): readonly Need[] {
  const { check } = skipped.cell;
  const named = text(skipped, 'allow')?.split(' or ')[0]?.split(' and ');
  const effects = named ?? [
    ...skipped.verdict.evidence.map((key) => seen.get(key)?.question.effect),
    ...(checks?.find(({ id }) => id === check)?.needs(ctx)[0] ?? []),
  ];
  const missing = (['spends', 'mutates'] as const).filter((effect) => effects.includes(effect) && !ctx.cluster.allow.includes(effect));
  return missing.map((effect) => ({ check, label: `--allow ${effect}` }));
}

/** What the run lacked: permissions first, which need no change to the file, then by the number of checks. */
export function additionsOf(view: RunView): readonly Addition[] {
  const skipped = groupedBy(view.cells.filter(needsAddition), ({ cell, verdict }) => `${cell.check} ${verdict.reason}`);
  const needs = [
    ...(view.record.planned?.notApplicable ?? []).flatMap(({ check, why }) => declarationNeeded(check, why, view)),
    ...[...skipped.values()]
      .flatMap((alike) => alike.slice(0, 1))
      .flatMap((one) => (lacksPermission(one) ? permissionNeeded(one, view) : declarationNeeded(one.cell.check, one.verdict.reason, view))),
  ];
  return [...groupedBy(needs, ({ label }) => label)]
    .map(([label, own]): Addition => {
      const example = own[0]?.example;
      return { label, ...omitUndefined({ example }), checks: unique(own.map(({ check }) => check)) };
    })
    .sort((a, b) => Number(a.example !== undefined) - Number(b.example !== undefined) || b.checks.length - a.checks.length);
}
