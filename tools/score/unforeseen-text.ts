import type { UnforeseenOutcome } from './without-signature.js';

/** The minimum percentages for the 2 counts of {@link UnforeseenTotals} that have these names. */
const REQUIRED_PERCENT = {
  own: { named: 95, quiet: 99 },
  // Without any rule, there is no minimum for `quiet`.
  all: { named: 90, quiet: undefined },
} as const;
const ROW_LABELS = { own: 'rules that may name its finding', all: 'all rules' } as const;

export interface UnforeseenTotals {
  readonly without: UnforeseenOutcome['without'];
  readonly faults: number;
  /** The number of diagnoses that blamed the faulty component. */
  readonly named: number;
  /** The number of diagnoses that blamed the faulty component, or listed it as an alternative. */
  readonly offered: number;
  /** The number of diagnoses that blamed no healthy ("innocent") component. */
  readonly quiet: number;
  /** Whether the required percentages are reached. */
  readonly isEnough: boolean;
}

export const unforeseenTotals = (outcomes: readonly UnforeseenOutcome[]): readonly UnforeseenTotals[] =>
  (['own', 'all'] as const).map((without) => {
    const rowOutcomes = outcomes.filter((outcome) => outcome.without === without);
    const faults = rowOutcomes.length;
    const named = rowOutcomes.filter((outcome) => outcome.named).length;
    const offered = rowOutcomes.filter((outcome) => outcome.offered).length;
    const quiet = rowOutcomes.filter((outcome) => outcome.innocent.length === 0).length;
    const reaches = (count: number, minPercent = 0): boolean => count * 100 >= minPercent * faults;
    const required = REQUIRED_PERCENT[without];
    const isEnough = reaches(named, required.named) && reaches(quiet, required.quiet);
    return { without, faults, named, offered, quiet, isEnough };
  });

const isWrong = ({ named, innocent }: UnforeseenOutcome): boolean => !named || innocent.length > 0;

function missText({ id, place, without, named, offered, innocent, found }: UnforeseenOutcome): string {
  const problems: string[] = [];
  if (!named) problems.push(offered ? 'the component is an alternative only' : 'the component is not named');
  if (innocent.length > 0) problems.push(`false suspects: ${innocent.join(', ')}`);
  const name = place === '' ? id : `${id}:${place}`;
  const findingTitles = found.join('; ') || 'nothing';
  return `  ✗ ${name}, with ${ROW_LABELS[without]} switched off: ${problems.join('; ')} | found: ${findingTitles}`;
}

export function unforeseenText(outcomes: readonly UnforeseenOutcome[]): string {
  const misses = outcomes.filter(isWrong).map(missText);
  const share = (part: number, all: number): string => `${part} of ${all} (${((100 * part) / Math.max(1, all)).toFixed(1)} %)`;
  const rows = unforeseenTotals(outcomes).map(({ without, faults, named, offered, quiet }) => {
    const required = REQUIRED_PERCENT[without];
    const columns = [ROW_LABELS[without], share(named, faults), `${required.named} %`, share(offered, faults), share(quiet, faults)];
    return `| ${[...columns, required.quiet === undefined ? '-' : `${required.quiet} %`].join(' | ')} |`;
  });
  const head = ['switched off', 'component named', 'demanded', 'or among the alternatives', 'nobody innocent named', 'demanded'];
  const table = [`| ${head.join(' | ')} |`, `| ${head.map(() => '---').join(' | ')} |`, ...rows];
  const missLines = misses.length === 0 ? [] : ['Misses:', ...misses, ''];
  return `${[...missLines, ...table].join('\n')}\n`;
}
