import type { FaultCase } from '../score/case.js';
import { faultCases, type ScoreOptions } from '../score/plan.js';

/** This pack of the corpus holds runs of today's probes. Each recording replaces it. */
export const CURRENT_PACK = 'current';

export const SCORE_OPTIONS: ScoreOptions = {
  engine: 'native',
  nodeKind: 'fake',
  repair: false,
  faults: [],
  oneTarget: true,
  drawnSizes: false,
  healthy: 0,
  otherClients: 0,
  // With a fixed seed, a fault that is recorded again keeps its target.
  seed: 1,
  draws: 0,
  jobs: 1,
};

export interface PlannedRecord extends FaultCase {
  readonly name: string;
  readonly clusterFile: 'lab' | 'readme';
}

const SYMPTOM_FAULTS: readonly FaultCase[] = [
  { id: 'node-errors', place: 'aisbf-2' },
  { id: 'node-on-other-database', place: 'aisbf-2' },
  { id: 'shared-prefix', place: 'staging' },
  { id: 'token-scope-mcp', place: 'admin' },
];

/** Lists each native fault at one target, and the four symptoms with README's file. */
export function plannedRecords(): readonly PlannedRecord[] {
  return [
    ...faultCases(SCORE_OPTIONS).map((fault): PlannedRecord => ({ ...fault, name: `${fault.id}@current`, clusterFile: 'lab' })),
    ...SYMPTOM_FAULTS.map((fault): PlannedRecord => ({ ...fault, name: `${fault.id}@current-readme`, clusterFile: 'readme' })),
  ];
}
