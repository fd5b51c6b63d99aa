import { z } from 'zod';

/** Ids are bytes in protobuf and hexadecimal in JSON. */
const id = z.union([z.string(), z.instanceof(Uint8Array).transform((bytes) => Buffer.from(bytes).toString('hex'))]);
const anyValue = z.looseObject({ arrayValue: z.object({ values: z.array(z.looseObject({})) }).optional() });

/** Unwraps an attribute value or an array of them: `{ stringValue: 'a' }` becomes `'a'`. */
const plainValue = ({ arrayValue, ...scalar }: z.infer<typeof anyValue>): unknown =>
  arrayValue === undefined ? Object.values(scalar)[0] : arrayValue.values.map((one) => Object.values(one)[0]);

const attributes = z
  .array(z.object({ key: z.string(), value: anyValue }))
  .default([])
  .transform((list): Record<string, unknown> => Object.fromEntries(list.map(({ key, value }) => [key, plainValue(value)])));

const span = z.object({
  traceId: id,
  spanId: id,
  parentSpanId: id.optional(),
  name: z.string(),
  kind: z.int(),
  startTimeUnixNano: z.string(),
  endTimeUnixNano: z.string(),
  attributes,
  events: z.array(z.object({ name: z.string(), attributes })).default([]),
  links: z.array(z.object({ traceId: id, spanId: id, attributes })).default([]),
  status: z.object({ code: z.int().default(0), message: z.string().default('') }).default({ code: 0, message: '' }),
});

const request = z.object({
  resourceSpans: z.array(
    z.object({ resource: z.object({ attributes }), scopeSpans: z.array(z.object({ spans: z.array(span) })).length(1) }),
  ),
});

/** An exported span, with the attributes of its resource. */
export type ExportedSpan = z.infer<typeof span> & { readonly resource: Readonly<Record<string, unknown>> };

/** Returns the spans of one decoded export request, JSON or protobuf. */
export const spansIn = (decoded: unknown): readonly ExportedSpan[] =>
  request
    .parse(decoded)
    .resourceSpans.flatMap(({ resource, scopeSpans }) =>
      scopeSpans.flatMap(({ spans }) => spans.map((one) => ({ ...one, resource: resource.attributes }))),
    );

/** The enum values of the OpenTelemetry protocol. */
export const KIND = { internal: 1, client: 3 } as const;
export const STATUS = { unset: 0, error: 2 } as const;
