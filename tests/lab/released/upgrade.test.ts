import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Document } from '../../../packages/aisbf-check/src/report/document.js';
import { DEFAULT_RELEASE, releaseBefore } from '../../../packages/fake-aisbf/src/releases.js';
import type { Lab } from '../../../packages/lab/src/lab.js';
import { startLab } from '../../../packages/lab/src/start-lab.js';
import { diagnoseLab } from '../../diagnosis/clusters/diagnose-lab.js';
import { oneAtATime } from './machine-lock.js';
import { REAL_TIMEOUT_MS } from './released.js';

const NEW = DEFAULT_RELEASE;
const OLD = releaseBefore(NEW);

const inWords = ({ findings, exitCode }: Document): unknown => ({
  findings: findings.map(({ id, layer, culprits, fix }) => ({ id, layer, culprits, fix })),
  exitCode,
});

const skew = (node: string): unknown => ({
  findings: [{ id: 'node-other-version', layer: 'node', culprits: [{ factor: 'node', level: node }], fix: 'infrastructure' }],
  exitCode: 1,
});

/** Nodes of released AISBF replaced one by one: skew is told while it lasts, of the node that is alone with its release, and nothing after. */
describe(`a rolling upgrade from ${OLD} to ${NEW}`, { timeout: REAL_TIMEOUT_MS }, () => {
  oneAtATime();
  let lab: Lab;
  beforeAll(async () => {
    lab = await startLab({ nodes: 3, engine: 'native', nodeKind: 'real', release: OLD });
    // While nodes are replaced no one release is right, so none is declared: they are held against each other.
    lab.internals.cluster.put('upgrade', ({ release: _release, ...document }) => document);
  }, REAL_TIMEOUT_MS);
  afterAll(() => lab?.stop(), REAL_TIMEOUT_MS);

  const replaced = async (id: string): Promise<Document> => {
    const node = lab.node(id);
    node.setup.put('upgrade', (setup) => ({ ...setup, release: NEW }));
    await node.restart();
    return diagnoseLab(lab);
  };

  it('before it: nothing is found', async () => {
    expect(inWords(await diagnoseLab(lab))).toEqual({ findings: [], exitCode: 0 });
  });

  it('the first node is replaced: it runs another version than the others', async () => {
    expect(inWords(await replaced('aisbf-1'))).toEqual(skew('aisbf-1'));
  });

  it('the second is replaced: the last one runs an older version than the others', async () => {
    expect(inWords(await replaced('aisbf-2'))).toEqual(skew('aisbf-3'));
  });

  it('the last is replaced: nothing is found', async () => {
    expect(inWords(await replaced('aisbf-3'))).toEqual({ findings: [], exitCode: 0 });
  });
});
