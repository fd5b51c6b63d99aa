import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Document } from '../../../packages/aisbf-check/src/report/document.js';
import { watchRedis } from '../../../packages/lab/src/faults/observe/redis-monitor.js';
import { allFaults } from '../../../packages/lab/src/faults/registry.js';
import type { Lab } from '../../../packages/lab/src/lab.js';
import { labSpec } from '../../../packages/lab/src/spec/lab-spec.js';
import { seededRandom } from '../../../packages/lab/src/spec/seeded-random.js';
import { startLab } from '../../../packages/lab/src/start-lab.js';
import { diagnoseLab, scenarioSeed } from '../../diagnosis/clusters/diagnose-lab.js';
import { drawSample, sampleText, takesAllCases } from '../../support/sample.js';
import { expectDiagnosed } from '../../support/with-fault.js';
import { startHaproxy } from './haproxy.js';
import { keptBy, leftBehind } from './leftovers.js';
import { oneAtATime } from './machine-lock.js';
import { REAL_TIMEOUT_MS } from './released.js';

const seed = scenarioSeed();
const random = seededRandom(seed);
const spec = labSpec({ nodes: 3 });
/** The number of runs on the healthy cluster. Set `AISBF_CHECK_HEALTHY=20` for more. */
const healthyRuns = Number(process.env['AISBF_CHECK_HEALTHY'] ?? (takesAllCases() ? 2 : 1));

/**
 * Lists each fault that released nodes support, at a target picked by the seed, or at its default target with
 * `AISBF_CHECK_PLACES=usual`.
 */
const possible = allFaults
  .filter((fault) => fault.released)
  .map((fault) => {
    const targets = fault.targets(spec);
    const drawn = targets[Math.floor(random() * targets.length)];
    return { fault, place: (process.env['AISBF_CHECK_PLACES'] === 'usual' ? fault.defaultTarget(spec) : drawn) ?? '' };
  });
/** An ordinary run tests this many faults and skips those that involve waiting. The nightly run tests all of them. */
const SAMPLE = 1;
const cases = drawSample(
  possible.filter(({ fault }) => takesAllCases() || !fault.waits),
  SAMPLE,
  seed,
);

const summarize = ({ findings, exitCode }: Document): unknown => ({
  findings: findings.map(({ symptom, layer, culprits, fix }) => ({ symptom, layer, culprits: new Set(culprits), fix })),
  exitCode,
});

describe(`faults on released nodes (${sampleText(cases.length, possible.length, seed)})`, () => {
  oneAtATime();
  let lab: Lab;
  beforeAll(async () => {
    lab = await startLab({ nodes: 3, engine: 'native', nodeKind: 'real' });
  }, REAL_TIMEOUT_MS);
  afterAll(async () => {
    await lab?.stop();
  }, REAL_TIMEOUT_MS);

  it(
    `a healthy cluster gives no finding ${healthyRuns} times in a row, and the runs leave no damage or leftovers`,
    async () => {
      const { schema } = lab.spec.environments.production;
      const tokens = () => lab.mysql.root(`SELECT token, scope, is_active FROM ${schema}.user_api_tokens ORDER BY id`);
      const before = { tokens: await tokens(), kept: await keptBy(lab) };
      const commands = await watchRedis(lab.redis.endpoint, async () => {
        for (let run = 0; run < healthyRuns; run += 1) {
          expect(summarize(await diagnoseLab(lab))).toEqual({ findings: [], exitCode: 0 });
        }
      });
      expect(commands.length).toBeGreaterThan(0);
      // Released nodes delete a provider's cooldown key after each response from it.
      const writes = commands.filter(({ command }) => !['GET', 'EXISTS', 'TTL', 'SCAN', 'MGET', 'DEL'].includes(command));
      expect(writes.filter(({ key }) => key.includes('provider_disabled'))).toEqual([]);
      expect(await tokens()).toEqual(before.tokens);
      expect(leftBehind(before.kept, await keptBy(lab))).toEqual([]);
    },
    healthyRuns * REAL_TIMEOUT_MS,
  );

  it(
    'detects that HAProxy ejects every node when its /health check has no token',
    async () => {
      await using haproxy = await startHaproxy(lab);
      lab.internals.cluster.put('haproxy', (document) => ({ ...document, entry: { url: haproxy.url } }));
      try {
        const document = await diagnoseLab(lab);
        const culprits = new Set([{ factor: 'entry', level: 'balancer' }]);
        expect(summarize(document)).toMatchObject({ findings: [{ layer: 'balancer', culprits, fix: 'infrastructure' }], exitCode: 1 });
        expect(document.findings[0]?.firstCheck).toContain('/health');
      } finally {
        lab.internals.cluster.drop('haproxy');
      }
    },
    REAL_TIMEOUT_MS,
  );

  it.each(cases.map(({ fault, place: target }) => [`${fault.id}:${target}`, fault, target] as const))(
    '%s is injected, detected and reverted',
    (_name, fault, target) => expectDiagnosed(lab, fault.on(lab, target)),
    REAL_TIMEOUT_MS,
  );
});
