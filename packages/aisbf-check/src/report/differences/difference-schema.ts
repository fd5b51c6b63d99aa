import { z } from 'zod';

const count = z.int().min(0);
const text = z.string().exactOptional();

const request = z.looseObject({
  method: z.string(),
  path: z.string().describe('Without its query.'),
  model: text.describe('The route or model that a chat calls.'),
  caller: text.describe('Whose token or dashboard session it carries.'),
  spec: text.describe('The name of the spec that sent it.'),
  options: z.array(z.string()).exactOptional().describe('What else distinguishes it, such as streamed.'),
});

const target = z.looseObject({
  name: z.string().describe('The id of a node, or `balancer`.'),
  count: count.describe('How often it gave this response.'),
  of: count.describe('How many of the equal requests it got.'),
  via: z.array(z.string()).exactOptional().describe('The nodes that the balancer named as its upstream.'),
});

const response = z.looseObject({
  targets: z.array(target),
  isExpected: z.boolean().describe('False for an error that the run did not intend, and for a response that failed a test.'),
  status: count.exactOptional().describe('Absent if no response arrived.'),
  errorClass: text.describe('Why no response arrived.'),
  error: text.describe('The error that the response or the client reports.'),
  defect: z.enum(['incomplete', 'undecodable', 'malformed', 'empty']).exactOptional().describe('What is wrong with the body.'),
  location: text.describe('The Location of a redirect, without its query.'),
  provider: text,
  model: text,
  finishReason: text,
  upstream: z
    .string()
    .nullable()
    .exactOptional()
    .describe("What the balancer's header says if it names no declared node; null if it is missing."),
});

export const differenceSchema = z.looseObject({
  finding: z
    .string()
    .nullable()
    .describe('The fingerprint of the finding that it bears on; null for the tests that make a run inconclusive.'),
  request,
  similarRequests: count.describe('Other requests that got the same unexpected responses from the same targets.'),
  responses: z.array(response).describe('The unexpected ones first.'),
});
