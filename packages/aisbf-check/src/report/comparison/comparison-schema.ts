import { z } from 'zod';
import type { Comparison } from '../../changes/against/comparison.js';
import { COMPARED_TOPICS } from '../../model/configuration-snapshot.js';

const topic = z.enum(COMPARED_TOPICS);

const differenceKey = {
  topic,
  name: z.string().exactOptional().describe('The provider, rotation, autoselect, table or user.'),
  field: z.string().exactOptional().describe('The member, model, column or setting; absent if the entire item differs.'),
  from: z.string().exactOptional().describe('The value in the reference; absent if the reference lacks it.'),
  to: z.string().exactOptional().describe('The value in the candidate; absent if the candidate lacks it.'),
};

export const comparisonSchema = z.looseObject({
  candidate: z.string().describe('The name of the candidate cluster in messages.'),
  reference: z.string().describe('The name of the reference cluster in messages.'),
  source: z.string().describe('The value of --against.'),
  readAt: z.string().describe('When the reference was read, in ISO 8601.'),
  equal: z.array(topic).describe('Topics that were compared in full and have no difference.'),
  notSeen: z.array(z.string()).exactOptional().describe('Settings that no comparison sees. They may differ within an equal topic.'),
  differences: z.array(
    z.looseObject({
      ...differenceKey,
      text: z.string().describe('The difference in one sentence.'),
      status: z.enum(['unaccepted', 'accepted', 'expected']).describe('Only unaccepted fails the gate.'),
      reason: z.string().exactOptional().describe('Why it is accepted or expected.'),
    }),
  ),
  notCompared: z.array(
    z.looseObject({
      topic: z.enum([...COMPARED_TOPICS, 'shared-database', 'shared-prefixes']),
      reason: z.string(),
      effect: z.enum(['none', 'warning', 'inconclusive']).describe('What the gap means for the verdict.'),
    }),
  ),
  shared: z
    .array(z.looseObject({ store: z.enum(['mysql', 'redis']), text: z.string(), isAllowed: z.boolean() }))
    .describe('Stores that both clusters use. That is allowed within one environment.'),
  unusedAcceptances: z
    .array(z.looseObject({ ...differenceKey, reason: z.string() }))
    .describe('Accepted differences that no longer occur.'),
  acceptLines: z.array(z.string()).describe("Lines of YAML for the candidate's cluster file that accept all unaccepted differences."),
  notes: z.array(z.string()).describe('What the gate skipped to keep its requests away from the reference.'),
}) satisfies z.ZodType<Comparison>;
