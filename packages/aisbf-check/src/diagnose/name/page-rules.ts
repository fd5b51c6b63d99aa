import { didNotPass, unique } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { Suspect } from '../../model/finding.js';
import type { FindingId } from '../describe/named-finding.js';
import { catalogue } from '../findings/catalogue.js';
import { type CatalogueEntry, type Explanation, formsOf, type Variant } from '../findings/catalogue-entry.js';
import { everything, makeClaim } from '../make-claim.js';
import type { Claim, Rule } from '../rule.js';
import { type Located, matchesOf } from './matches.js';
import { NEXT_COMMANDS } from './next-commands.js';
import { holds, listOf, named, select } from './phrase.js';
import { filled, linesOf, PLACEHOLDER } from './template.js';

const FACTORS = { setting: 'setting', node: 'node', store: 'store', provider: 'provider', entry: 'entry' } as const;

/** `setting {setting}`: a name, and what is left with its placeholders filled. */
function nameAndArgument({ view, failures }: Located, template: string): readonly [string, string] {
  const [name = '', ...rest] = template.split(' ');
  return [name, filled(rest.join(' '), view, failures) ?? ''];
}

function suspectsIn(match: Located, template = 'component'): readonly Suspect[] {
  if (template.includes(' + ')) return template.split(' + ').flatMap((part) => suspectsIn(match, part));
  const [factor, level] = nameAndArgument(match, template);
  if (factor === 'component') return match.suspects;
  if (factor === 'providers') return level.split(', ').map((one) => ({ factor: 'provider', level: one }));
  return [factor === 'everything' ? everything : { factor: named(FACTORS, factor), level }];
}

const effectsOf = (match: Located, { brings = [] }: Explanation): readonly JudgedCase[] =>
  brings.flatMap((effect) => {
    if (typeof effect === 'string') return select(match, effect, 'component');
    return holds(match, effect, 'component') ? select(match, effect.also, 'component') : [];
  });

/** A value for each placeholder of the page's titles and first checks. */
function valuesOf(match: Located, page: CatalogueEntry, { values = {} }: Explanation): Readonly<Record<string, string>> {
  const texts = [page, ...Object.values(page.variants ?? {})].flatMap(({ title = '', firstCheck = '' }) =>
    [title, firstCheck].flatMap(formsOf),
  );
  const names = unique([...texts.join().matchAll(PLACEHOLDER)].map(([, name = '']) => name));
  return Object.fromEntries(names.map((name) => [name, linesOf(match, values[name] ?? `{${name}}`).join(', ') || '?']));
}

function claimOf(match: Located, id: FindingId, variants: readonly string[], explanation: Explanation): Claim {
  const { suspect, attribution, rival, countedAmong, next = 'request', facts = [{ each: '{reason}' }] } = explanation;
  const suspects = suspectsIn(match, suspect);
  const [command, argument] = nameAndArgument(match, next);
  const claim = makeClaim(id, {
    finding: { page: { id, variants }, data: valuesOf(match, catalogue[id], explanation) },
    suspects,
    facts: unique([facts].flat().flatMap((fact) => linesOf(match, fact))),
    next: named(NEXT_COMMANDS, command)(match, argument),
    explains: [...match.failures, ...effectsOf(match, explanation).filter(didNotPass)],
    attribution: attribution ?? (suspects.includes(everything) ? 'everything' : 'attributed'),
    rivals: rival === 'component' ? match.suspects.map((one) => [one]) : listOf(rival).map((one) => suspectsIn(match, one)),
    comparedWith: countedAmong === 'checks' ? 'same-checks' : 'same-questions',
  });
  return { ...claim, restsOn: match.failures.map((testCase) => testCase.id) };
}

const isChosen = (match: Located, variant: Variant): boolean =>
  (variant.if ?? variant.unless ?? variant.counts) !== undefined &&
  holds(match, variant, 'failures') &&
  Object.entries(variant.counts ?? {}).every(([field, count]) => filled(`{${field}|count}`, match.view, match.failures) === String(count));

function claimsOf(view: RunView, id: FindingId): readonly Claim[] {
  const page = catalogue[id];
  const variants = Object.entries(page.variants ?? {});
  const matches = ({ when, title = page.title }: Variant) => (when === undefined ? [] : matchesOf(view, when, title));
  return [
    ...matches(page).map((match) => {
      const chosen = variants.filter(([, one]) => isChosen(match, one));
      return claimOf(
        match,
        id,
        chosen.map(([name]) => name),
        Object.assign({}, page, ...chosen.map(([, one]) => one)),
      );
    }),
    ...variants.flatMap(([name, variant]) => matches(variant).map((match) => claimOf(match, id, [name], variant))),
  ];
}

const isFindingId = (id: string): id is FindingId => Object.hasOwn(catalogue, id);

/** A rule for each page that says when it applies. */
export const pageRules: readonly Rule[] = Object.keys(catalogue)
  .filter(isFindingId)
  .filter((id) => [catalogue[id], ...Object.values(catalogue[id].variants ?? {})].some(({ when }) => when !== undefined))
  .map((id) => ({ id, propose: (view) => claimsOf(view, id) }));
