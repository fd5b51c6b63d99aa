import { formatKeyList, keysWrittenBy } from '../../faults/observe/response-keys.js';
import type { VariationProof } from '../variation.js';

export const databaseConfirms = (condition: string): VariationProof => ({
  async run({ lab }) {
    const [row] = await lab.mysql.root(`SELECT (${condition}) AS holds`);
    return { inForce: Number(row?.['holds']) === 1, seen: `${condition} is ${row?.['holds']}` };
  },
});

export const redisReplies = (command: string, expectedText: string): VariationProof => ({
  async run({ lab }) {
    const replyOrError = await lab.redis.command(...command.split(' ')).then(String, String);
    return { inForce: replyOrError.includes(expectedText), seen: replyOrError };
  },
});

export const noResponseInRedis: VariationProof = {
  async run({ lab }) {
    const keys = (await Promise.all(lab.nodes.map((node) => keysWrittenBy(lab, node)))).flat();
    return { inForce: keys.length === 0, seen: `the nodes write ${formatKeyList(keys)}` };
  },
};
