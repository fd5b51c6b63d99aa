import { formatKeyList, keysWrittenBy } from '../../faults/observe/response-keys.js';
import type { VariationProof } from '../variation.js';

// A proof checks from outside that a variation (a setup of a healthy cluster) is active. The proofs here query MySQL and Redis.
// Each proof returns whether the variation is active (`inForce`) and what it observed (`seen`).

/** Returns a proof that an SQL condition is true in the lab's database. */
export const databaseConfirms = (condition: string): VariationProof => ({
  text: `\`${condition}\` holds`,
  async run({ lab }) {
    const [row] = await lab.mysql.root(`SELECT (${condition}) AS holds`);
    return { inForce: Number(row?.['holds']) === 1, seen: `${condition} is ${row?.['holds']}` };
  },
});

/** Returns a proof that Redis's reply to a command, or its error, contains the text. */
export const redisReplies = (command: string, expectedText: string): VariationProof => ({
  text: `\`${command}\` returns \`${expectedText}\``,
  async run({ lab }) {
    const replyOrError = await lab.redis.command(...command.split(' ')).then(String, String);
    return { inForce: replyOrError.includes(expectedText), seen: replyOrError };
  },
});

/** Proves that no node writes a response to the shared Redis. */
export const noResponseInRedis: VariationProof = {
  text: 'MONITOR of the declared Redis shows no response written for a chat',
  async run({ lab }) {
    const keys = (await Promise.all(lab.nodes.map((node) => keysWrittenBy(lab, node)))).flat();
    return { inForce: keys.length === 0, seen: `the nodes write ${formatKeyList(keys)}` };
  },
};
