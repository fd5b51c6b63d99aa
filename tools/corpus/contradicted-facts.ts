import type { Finding } from 'aisbf-check';
import type { RunView } from 'aisbf-check/runs';

// The sixth invariant of docs/internals/diagnosis.md. It reads the report and the raw rows, and shares no code with the diagnosis.

/** Holds the facts that the run has read from MySQL about one identity. A list is empty if it has not read that fact. */
interface Account {
  readonly roles: readonly string[];
  readonly scopes: readonly string[];
  readonly areActive: readonly boolean[];
}

function accountOf({ ctx, responses }: RunView, id: string): Account {
  const username = ctx.cluster.identities.find((identity) => identity.id === id)?.username;
  const rows = [...responses.all()].flatMap(({ question, outcome }) => {
    if (question.step !== undefined || outcome.kind !== 'answered' || outcome.answer.kind !== 'sql') return [];
    return outcome.answer.rows.map((row) => ({ row, isOfToken: question.factors.identity === id }));
  });
  const tokenRows = rows.flatMap(({ row, isOfToken }) => (isOfToken && 'scope' in row ? [row] : []));
  const owner = tokenRows[0]?.['username'] ?? username;
  const userRows = rows.flatMap(({ row }) => (owner !== undefined && row['username'] === owner && 'role' in row ? [row] : []));
  return {
    roles: userRows.map((row) => String(row['role'])),
    scopes: tokenRows.map((row) => String(row['scope'])),
    // `active` is 0 for a revoked token too, so only a 1 says something about its user.
    areActive: [
      ...userRows.flatMap((row) => ('scope' in row || !('is_active' in row) ? [] : Number(row['is_active']) === 1)),
      ...tokenRows.flatMap((row) => (Number(row['active']) === 1 ? true : [])),
    ],
  };
}

const isAlways = <T>(values: readonly T[], ...wanted: readonly T[]): boolean =>
  values.length > 0 && values.every((value) => wanted.includes(value));

const STATEMENTS: readonly { fact: string; words: RegExp; isFalseOf: (account: Account, value: string) => boolean }[] = [
  {
    fact: 'role',
    words: /without the role admin|needs? the role admin|Give \S+ the role admin|Only a user whose users\.role is admin/,
    isFalseOf: ({ roles }) => isAlways(roles, 'admin'),
  },
  {
    fact: 'role',
    words: /(?:MySQL gives .+? the|MySQL holds the) role (\w+)/,
    isFalseOf: ({ roles }, role) => roles.length > 0 && !roles.includes(role),
  },
  {
    fact: 'state',
    words: /is deactivated|users\.is_active is 0/,
    isFalseOf: ({ areActive }) => isAlways(areActive, true),
  },
  {
    fact: 'scope',
    words: /lacks? the API scope|token has user_api_tokens\.scope mcp/,
    isFalseOf: ({ scopes }) => isAlways(scopes, 'api', 'both'),
  },
  { fact: 'scope', words: /token has user_api_tokens\.scope api/, isFalseOf: ({ scopes }) => isAlways(scopes, 'mcp', 'both') },
  { fact: 'scope', words: /API scope, which MySQL grants/, isFalseOf: ({ scopes }) => isAlways(scopes, 'mcp') },
];

/**
 * Returns the facts, such as `role`, whose opposite the finding states although the run has read them.
 * @param callers the identities of the finding's failed tests. They are its subject if it suspects no identity.
 */
export function contradictedFacts(view: RunView, finding: Finding, callers: readonly string[]): readonly string[] {
  const text = [finding.title, ...finding.evidence.facts, finding.firstCheck].join('\n');
  const suspects = finding.culprits.flatMap(({ factor, level }) => (factor === 'identity' ? level : []));
  return STATEMENTS.flatMap(({ fact, words, isFalseOf }) => {
    const [stated, value = ''] = words.exec(text) ?? [];
    if (stated === undefined) return [];
    const isFalse = (id: string): boolean => isFalseOf(accountOf(view, id), value);
    // A finding without such a suspect may also explain the tests of bystanders.
    return suspects.some(isFalse) || (suspects.length === 0 && callers.length > 0 && callers.every(isFalse)) ? fact : [];
  });
}
