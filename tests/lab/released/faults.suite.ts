import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Document } from '../../../packages/aisbf-check/src/report/document.js';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import { watchRedis } from '../../../packages/lab/src/faults/observe/redis-monitor.js';
import type { Lab } from '../../../packages/lab/src/model/lab.js';
import { diagnoseLab } from '../../diagnosis/clusters/diagnose-lab.js';
import { readOnly } from '../../support/read-only.js';
import { startHaproxy } from './haproxy.js';
import { keptBy, leftBehind } from './leftovers.js';

const summarize = ({ findings, exitCode }: Document): unknown => ({
  findings: findings.map(({ symptom, layer, culprits, fix }) => ({ symptom, layer, culprits: new Set(culprits), fix })),
  exitCode,
});

// `tools/score --node-kind real` runs the whole catalogue.
describe('faults on released nodes', () => {
  let lab: Lab;
  beforeAll(async () => {
    lab = await startLab({ nodes: 3, engine: 'native', nodeKind: 'real' });
  });
  afterAll(async () => {
    await lab?.stop();
  });

  it('a healthy cluster gives no finding, and the run leaves no damage or leftovers', async () => {
    const { schema } = lab.spec.environments.production;
    const tokens = () => lab.mysql.root(`SELECT token, scope, is_active FROM ${schema}.user_api_tokens ORDER BY id`);
    const before = { tokens: await tokens(), kept: await keptBy(lab) };
    const commands = await watchRedis(lab.redis.endpoint, async () => {
      expect(summarize(await diagnoseLab(lab))).toEqual({ findings: [], exitCode: 0 });
    });
    expect(commands.length).toBeGreaterThan(0);
    // Released nodes delete a provider's cooldown key after each response from it.
    const writes = commands.filter(({ command }) => !['GET', 'EXISTS', 'TTL', 'SCAN', 'MGET', 'DEL'].includes(command));
    expect(writes.filter(({ key }) => key.includes('provider_disabled'))).toEqual([]);
    expect(await tokens()).toEqual(before.tokens);
    expect(leftBehind(before.kept, await keptBy(lab))).toEqual([]);
  });

  it('detects that HAProxy ejects every node when its /health check has no token', async () => {
    await using haproxy = await startHaproxy(lab);
    lab.internals.cluster.put('haproxy', (document) => ({ ...document, entry: { url: haproxy.url } }));
    try {
      const document = await diagnoseLab({ clusterFile: readOnly(lab.clusterFile), env: lab.env });
      const culprits = new Set([{ factor: 'entry', level: 'balancer' }]);
      expect(summarize(document)).toMatchObject({ findings: [{ layer: 'balancer', culprits, fix: 'infrastructure' }], exitCode: 1 });
      expect(document.findings[0]?.firstCheck).toContain('/health');
    } finally {
      lab.internals.cluster.drop('haproxy');
    }
  });
});
