import { RELEASES, releaseLike } from 'fake-aisbf/releases';
import type { LabSpec } from './spec.js';

export const hasQuirk = ({ contract, release }: Pick<LabSpec, 'contract' | 'release'>, quirk: string): boolean =>
  contract !== 'playbook' && releaseLike(release, RELEASES)?.quirks.includes(quirk) === true;
