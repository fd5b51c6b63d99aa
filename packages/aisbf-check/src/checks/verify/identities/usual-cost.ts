import type { Estimate } from '../../../engine/check.js';
import { costOfReads } from '../../../engine/cost-parts.js';

/** The check `auth-matrix` shares these requests, so they are counted twice. That adds about 3% to a run. */
export const identitiesCost: Estimate = ({ node, part }) => {
  const isFree = node === undefined || part === 'no-token' || part === 'environment';
  return isFree ? [] : [costOfReads(1)];
};
