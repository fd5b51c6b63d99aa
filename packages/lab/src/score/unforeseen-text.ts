import type { UnforeseenOutcome } from './without-signature.js';

/** The required results in percent of the faults, with the fault's own diagnosis rules disabled and with all rules disabled. */
const REQUIRED_PERCENT = { own: { named: 95, quiet: 99 }, all: { named: 90, quiet: undefined } } as const;
const ROW_LABELS = { own: 'rules that may name its finding', all: 'all rules' } as const;

/** The totals of `score --without-signature`, which tests how well faults are located when the rules that know them are disabled. */
export interface UnforeseenTotals {
  readonly without: UnforeseenOutcome['without'];
  readonly faults: number;
  /** The number of faults whose component was named. */
  readonly named: number;
  /** The number of faults whose component was named or listed as an alternative. */
  readonly offered: number;
  /** The number of faults for which no healthy component was named. */
  readonly quiet: number;
  /** Whether the required percentages are reached. */
  readonly isEnough: boolean;
}

/** Computes the totals for both sets of disabled rules. */
export const unforeseenTotals = (outcomes: readonly UnforeseenOutcome[]): readonly UnforeseenTotals[] =>
  (['own', 'all'] as const).map((without) => {
    const rowOutcomes = outcomes.filter((one) => one.without === without);
    const count = (isCounted: (outcome: UnforeseenOutcome) => boolean): number => rowOutcomes.filter(isCounted).length;
    const [named, quiet] = [count((one) => one.named), count(({ innocent }) => innocent.length === 0)];
    const reaches = (part: number, percent: number | undefined): boolean => part * 100 >= (percent ?? 0) * rowOutcomes.length;
    const isEnough = reaches(named, REQUIRED_PERCENT[without].named) && reaches(quiet, REQUIRED_PERCENT[without].quiet);
    return { without, faults: rowOutcomes.length, named, offered: count((one) => one.offered), quiet, isEnough };
  });

const isWrong = ({ named, innocent }: UnforeseenOutcome): boolean => !named || innocent.length > 0;

function missText({ id, place: target, without, named, offered, innocent, found }: UnforeseenOutcome): string {
  const component = named ? [] : [offered ? 'the component is an alternative only' : 'the component is not named'];
  const falsePositives = innocent.length === 0 ? [] : [`innocent: ${innocent.join(', ')}`];
  const name = `${id}${target === '' ? '' : `:${target}`}`;
  return `  ✗ ${name} without ${ROW_LABELS[without]}: ${[...component, ...falsePositives].join('; ')} | found: ${found.join('; ') || 'nothing'}`;
}

/** Formats each miss with what was found instead, followed by a Markdown table of the totals. */
export function unforeseenText(outcomes: readonly UnforeseenOutcome[]): string {
  const misses = outcomes.filter(isWrong).map(missText);
  const share = (part: number, all: number): string => `${part} of ${all} (${((100 * part) / Math.max(1, all)).toFixed(1)} %)`;
  const rows = unforeseenTotals(outcomes).map(({ without, faults, named, offered, quiet }) => {
    const { named: minNamed, quiet: minQuiet } = REQUIRED_PERCENT[without];
    const columns = [ROW_LABELS[without], share(named, faults), `${minNamed} %`, share(offered, faults), share(quiet, faults)];
    return `| ${[...columns, minQuiet === undefined ? '-' : `${minQuiet} %`].join(' | ')} |`;
  });
  const head = ['switched off', 'component named', 'demanded', 'or among the alternatives', 'nobody innocent named', 'demanded'];
  const table = [`| ${head.join(' | ')} |`, `| ${head.map(() => '---').join(' | ')} |`, ...rows];
  return `${[...(misses.length === 0 ? [] : ['Misses:', ...misses, '']), ...table].join('\n')}\n`;
}
