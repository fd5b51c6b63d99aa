import { casesOfCheck } from '../judge/result-queries.js';
import type { JudgedCase, RunView } from '../judge/run-view.js';
import { isJsonList, isJsonObject } from '../model/json-value.js';
import type { Json } from '../model/test-result.js';

/** How long the changes that one check made took to become visible on each node. */
export interface Convergence {
  readonly check: string;
  /** The location from which these times were measured. It is present only if the cluster was probed from several locations. */
  readonly vantage?: string;
  /** The declared time limit for a change to become visible. */
  readonly withinMs: number;
  /** The changes in the order in which they were made. `nodes` maps each node to the milliseconds until it showed the change, or to null if it never did. */
  readonly changes: readonly { readonly change: string; readonly nodes: Readonly<Record<string, number | null>> }[];
}

interface Measurement {
  readonly node: string;
  readonly change: string;
  readonly ms: number | null;
}

const parseMeasurement = (node: string, entry: Json): readonly Measurement[] => {
  if (!isJsonObject(entry) || typeof entry['change'] !== 'string') return [];
  const ms = entry['shownMs'];
  return [{ node, change: entry['change'], ms: typeof ms === 'number' ? ms : null }];
};

function measurementsOf({ test: { node }, result: { data } }: JudgedCase): readonly Measurement[] {
  const changes = data['changes'];
  if (node === undefined || !isJsonList(changes)) return [];
  return changes.flatMap((entry) => parseMeasurement(node, entry));
}

export function convergenceOf(view: RunView): readonly Convergence[] {
  if (view.vantages !== undefined)
    return view.vantages.flatMap((vantageView) =>
      convergenceOf(vantageView).map((convergence) => ({ ...convergence, vantage: vantageView.vantage })),
    );
  const checks = [...new Set(view.cases.map(({ test }) => test.check))];
  return checks.flatMap((check): readonly Convergence[] => {
    const cases = casesOfCheck(view, check).filter(({ result }) => isJsonList(result.data['changes']));
    const measurements = cases.flatMap(measurementsOf);
    if (measurements.length === 0) return [];
    const declaredLimits = cases.map(({ result }) => result.data['withinMs']);
    const withinMs = declaredLimits.find((value) => typeof value === 'number') ?? 0;
    const changes = [...new Set(measurements.map(({ change }) => change))].map((change) => ({
      change,
      nodes: Object.fromEntries(measurements.filter((measurement) => measurement.change === change).map(({ node, ms }) => [node, ms])),
    }));
    return [{ check, withinMs, changes }];
  });
}

export interface ConvergenceTable {
  readonly title: string;
  readonly columns: readonly string[];
  readonly rows: readonly (readonly string[])[];
}

/** A dash means that the node never showed the change. */
export function convergenceTable({ check, vantage, withinMs, changes }: Convergence): ConvergenceTable {
  const columns = [...new Set(changes.flatMap(({ nodes }) => Object.keys(nodes)))];
  const timeText = (ms: number | null | undefined): string => (typeof ms === 'number' ? `${ms} ms` : '–');
  return {
    title: `${check}${vantage === undefined ? '' : `, seen from ${vantage}`}: time until each node showed each change (${withinMs / 1000} s are allowed)`,
    columns,
    rows: changes.map(({ change, nodes }) => [change, ...columns.map((node) => timeText(nodes[node]))]),
  };
}
