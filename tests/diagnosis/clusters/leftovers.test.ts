import { expect, it } from 'vitest';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import type { Lab } from '../../../packages/lab/src/model/lab.js';
import { SMALL_LAB } from '../../../tools/invent/small-lab.js';
import { diagnoseBriefly } from './diagnose-lab.js';

const USER = "(SELECT id FROM users WHERE username = 'probe')";

/** Inserts a token row and a rotation of the dedicated test user, as a killed run would have left them `minutes` ago. */
async function leave(lab: Lab, name: string, minutes: number): Promise<void> {
  const { schema } = lab.spec.environments.production;
  const made = `NOW() - INTERVAL ${minutes} MINUTE`;
  await lab.mysql.script(`USE ${schema};
    INSERT INTO user_api_tokens (user_id, token, description, scope, created_at)
      VALUES (${USER}, 'left-${name}', 'aisbf-check probe ${name} revocation', 'mcp', ${made});
    INSERT INTO user_rotations (user_id, rotation_id, config, created_at) VALUES (${USER}, 'aisbf-check-${name}', '{"providers": []}', ${made})`);
}

async function left(lab: Lab): Promise<readonly string[]> {
  const { schema } = lab.spec.environments.production;
  const rows = await lab.mysql.root(
    `SELECT description AS name FROM ${schema}.user_api_tokens WHERE description LIKE 'aisbf-check%'
     UNION ALL SELECT rotation_id FROM ${schema}.user_rotations WHERE rotation_id LIKE 'aisbf-check%'`,
  );
  return rows.map(({ name }) => String(name)).toSorted();
}

it('a run removes the rows of a killed run, keeps those of a concurrent run, and leaves none itself', async () => {
  await using lab = await startLab({ ...SMALL_LAB, nodes: 2 });
  await leave(lab, 'dead', 60);
  await leave(lab, 'beside', 1);
  const { checks, findings } = await diagnoseBriefly(lab);
  for (const id of ['revocation', 'config-convergence', 'shared-database'])
    expect(checks.find((check) => check.id === id)).toMatchObject({ verdict: 'pass' });
  expect(findings).toEqual([]);
  expect(await left(lab)).toEqual(['aisbf-check probe beside revocation', 'aisbf-check-beside']);
});
