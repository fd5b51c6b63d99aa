import { readFileSync } from 'node:fs';
import { expect } from 'vitest';
import type { FaultId } from '../../packages/lab/src/faults/fault-id.js';
import { allFaults } from '../../packages/lab/src/faults/registry.js';

const reference = readFileSync(new URL('../../docs/reference/faults.md', import.meta.url), 'utf8');
const ROW = /^\| `(\w+)` of `([a-z-]+)` \| (\S+) \| (\S+) to (\S+?)(, whole)? \|/gm;

const numberOf = (text = ''): number => Number(text.replaceAll(',', ''));
const isFaultId = (id = ''): id is FaultId => allFaults.some((fault) => fault.id === id);

/** The rows of the table "Sizes" in the reference of faults. */
export const documentedSizes = [...reference.matchAll(ROW)].map(([, name = '', id = '', usual, min, max, whole]) => ({
  id: isFaultId(id) ? id : expect.unreachable(`${id} is no fault`),
  name,
  usual: numberOf(usual),
  min: numberOf(min),
  max: numberOf(max),
  isWhole: whole !== undefined,
}));
