import type { Finding, Suspect } from '../../model/finding.js';
import { catalogue } from '../findings/catalogue.js';
import type { Text, Wording } from '../findings/catalogue-entry.js';
import type { NamedFinding, PageName } from './named-finding.js';
import { briefly, inFull, suspectNames } from './suspect-names.js';

/** What the catalogue knows of a finding. */
export type Description = Pick<Finding, 'id' | 'title' | 'severity' | 'symptom' | 'layer' | 'fix' | 'firstCheck'>;

type Values = Readonly<Record<string, string | number>>;

function formFor(text: Text, suspects: readonly Suspect[]): string {
  if (typeof text === 'string') return text;
  if (suspects.some(({ factor }) => factor === 'everything')) return text.all ?? text.one;
  return (suspectNames(suspects).length > 1 ? text.several : undefined) ?? text.one;
}

const fill = (text: string, values: Values): string => text.replace(/\{(\w+)\}/g, (gap, name: string) => String(values[name] ?? gap));

/** States a finding in the words of its page. `{suspect}` and `{suspects}` are the names of the suspects: in a title two at most, then a count. */
export function describeFinding(named: NamedFinding | PageName, suspects: readonly Suspect[], facts: readonly string[] = []): Description {
  const { id, values } = 'page' in named ? { id: named.page.id, values: named.data } : named;
  const chosen = 'page' in named ? named.page.variants : [named.variant ?? ''];
  const { variants = {}, ...usual } = catalogue[id];
  const quoted = Object.values(variants).find(({ words }) => words !== undefined && facts.some((fact) => new RegExp(words).test(fact)));
  const { title, severity, symptom, layer, fix, firstCheck }: Wording = Object.assign(
    usual,
    ...chosen.map((name) => variants[name]),
    quoted,
  );
  const names = suspectNames(suspects);
  const [short, full] = [briefly(names), inFull(names)];
  return {
    id,
    title: fill(formFor(title, suspects), { ...values, suspect: short, suspects: short }),
    severity,
    symptom,
    layer,
    fix,
    firstCheck: fill(formFor(firstCheck, suspects), { ...values, suspect: full, suspects: full }),
  };
}
