import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Document } from '../../../packages/aisbf-check/src/report/document.js';
import { DEFAULT_RELEASE, releaseBefore } from '../../../packages/fake-aisbf/src/releases.js';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import type { Lab } from '../../../packages/lab/src/model/lab.js';
import { SMALL_LAB } from '../../../tools/invent/small-lab.js';
import { diagnoseBriefly } from '../../diagnosis/clusters/diagnose-lab.js';

const NEW = DEFAULT_RELEASE;
const OLD = releaseBefore(NEW);

const summarize = ({ findings, exitCode, spent }: Document): unknown => ({
  hasSentChats: spent.completions > 0,
  findings: findings.map(({ id, layer, culprits, fix }) => ({ id, layer, culprits, fix })),
  exitCode,
});

const HEALTHY = { hasSentChats: true, findings: [], exitCode: 0 };

const skew = (node: string): unknown => ({
  hasSentChats: true,
  findings: [{ id: 'node-other-version', layer: 'node', culprits: [{ factor: 'node', level: node }], fix: 'infrastructure' }],
  exitCode: 1,
});

/** Upgrades released nodes one by one. Version skew is reported for the node in the minority, and only until the upgrade ends. */
describe(`a rolling upgrade from ${OLD} to ${NEW}`, () => {
  let lab: Lab;
  beforeAll(async () => {
    lab = await startLab({ ...SMALL_LAB, nodes: 3, nodeKind: 'real', release: OLD });
    // No single release is correct during the upgrade, so none is declared and the nodes are compared with each other.
    lab.internals.cluster.put('upgrade', ({ release: _release, ...document }) => document);
  });
  afterAll(() => lab?.stop());

  const upgradeAndDiagnose = async (id: string): Promise<Document> => {
    const node = lab.node(id);
    node.setup.put('upgrade', (setup) => ({ ...setup, release: NEW }));
    await node.restart();
    return diagnoseBriefly(lab);
  };

  it('gives no finding before the upgrade', async () => {
    expect(summarize(await diagnoseBriefly(lab))).toEqual(HEALTHY);
  });

  it('reports the first upgraded node for its different version', async () => {
    expect(summarize(await upgradeAndDiagnose('aisbf-1'))).toEqual(skew('aisbf-1'));
  });

  it('reports the last node for its older version after the second is upgraded', async () => {
    expect(summarize(await upgradeAndDiagnose('aisbf-2'))).toEqual(skew('aisbf-3'));
  });

  it('gives no finding after the last node is upgraded', async () => {
    expect(summarize(await upgradeAndDiagnose('aisbf-3'))).toEqual(HEALTHY);
  });
});
