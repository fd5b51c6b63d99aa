import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { Subject } from '../support/subject.js';

/** Tests a release that cannot open MySQL: every node uses its own SQLite file and looks healthy (docs/internals/aisbf D1). */
export function withoutMysqlContract(subject: () => Subject): void {
  describe('MySQL unusable', () => {
    it('every node uses its own SQLite file', () => {
      for (const { home } of subject().lab.nodes) expect(existsSync(join(home, '.aisbf', 'aisbf.db'))).toBe(true);
    });

    it('global tokens are served and share responses through Redis', async () => {
      const chat = { model: 'beta/chat-model', prompt: `as-shipped-${process.hrtime.bigint()}` };
      const responses = [await subject().chat(chat), await subject().chat({ ...chat, on: subject().second })];
      expect(responses.map(({ status }) => status)).toEqual([200, 200]);
      expect(responses[1]?.json).toEqual(responses[0]?.json);
    });

    it('no usage row is written to MySQL', async () => {
      const { mysql, spec } = subject().lab;
      const [row] = await mysql.root(`SELECT COUNT(*) AS n FROM ${spec.environments.production.schema}.token_usage`);
      expect(Number(row?.['n'])).toBe(0);
    });
  });
}
