import { digest } from 'aisbf-check/runs';
import { attempt, orderBy } from 'es-toolkit';
import { isMap, isNode, isScalar, isSeq, parse, parseDocument, type YAMLMap } from 'yaml';
import { z } from 'zod';
import { yamlText } from '../../generated-files/yaml-text.js';
import { type ChatSpec, SKIP_REASONS, type TextFile } from './chat-specs.js';
import { checksumOf, commentsIn, hasChecksum, NOTICE, OLD_NOTICE, withPlainLineEnds } from './checksums.js';

// A line of checksums at the top of each written spec shows which of its parts are still the lab's.

const CHECKSUMS =
  /^# Checksums: (?<stem>[\w-]+)\.yaml (?<spec>\w{12}), \k<stem>\.(?<ending>json|curl) (?<request>\w{12})(?:, headers (?<headers>\w+))?(?<link>, unsigned link)?[ \t]*$/m;

/** What the lab wrote last. */
interface Signature {
  readonly spec: string;
  readonly requestName: string;
  readonly request: string;
  /** A file of version 0.2.0 lacks this value, so changed headers there look like any other edit. */
  readonly headers: string | undefined;
  readonly hasBrokenLink: boolean;
}

/** A spec that an earlier run wrote. */
export interface WrittenSpec {
  readonly specFile: TextFile;
  /** Undefined if the file is lost. */
  readonly requestFile: TextFile | undefined;
  readonly signature: Signature;
  readonly isSpecEdited: boolean;
  readonly isRequestEdited: boolean;
}

function checksumLine(specName: string, { spec, requestName, request, headers, hasBrokenLink }: Signature): string {
  const parts = [`${specName} ${spec}`, `${requestName} ${request}`, headers && `headers ${headers}`, hasBrokenLink && 'unsigned link'];
  return `# Checksums: ${parts.filter(Boolean).join(', ')}`;
}

const signatureOf = ({ specFile, requestFile, headers, skip }: ChatSpec): Signature => ({
  spec: checksumOf(specFile),
  requestName: requestFile.name,
  request: checksumOf(requestFile),
  headers: digest(headers),
  hasBrokenLink: skip === 'brokenLink',
});

export const signedText = (spec: ChatSpec): string =>
  `${NOTICE}\n${checksumLine(spec.specFile.name, signatureOf(spec))}\n${spec.specFile.text}`;

/** Returns undefined for a file that belongs to the team, as a copy under another name does. */
export async function readWrittenSpec(
  name: string,
  read: (name: string) => Promise<TextFile | undefined>,
): Promise<WrittenSpec | undefined> {
  const specFile = { name, text: withPlainLineEnds((await read(name))?.text ?? '') };
  const { stem, spec = '', ending, request = '', headers, link } = CHECKSUMS.exec(specFile.text)?.groups ?? {};
  if (stem === undefined || name !== `${stem}.yaml`) return undefined;
  const signature = { spec, requestName: `${stem}.${ending}`, request, headers, hasBrokenLink: link !== undefined };
  const requestFile = await read(signature.requestName);
  const isRequestEdited = requestFile !== undefined && !hasChecksum(requestFile, request);
  return { specFile, requestFile, signature, isSpecEdited: !hasChecksum(specFile, spec), isRequestEdited };
}

const itemSchema = z.object({ name: z.string().optional(), skip: z.unknown().optional() });

/** Returns what the team may have changed of the first spec in a file. */
export const firstSpecIn = (text: string): z.output<typeof itemSchema> =>
  attempt(() => itemSchema.parse(parse(text, { logLevel: 'error' })[0]))[1] ?? {};

/** Replaces a part of a text. Writing the whole document again would change the team's layout, and the spelling of its numbers. */
interface Splice {
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

/** Returns where a field of a spec stands, its value, and the line break that leads to its column. */
function fieldIn(text: string, item: YAMLMap, name: string) {
  const { key, value } = item.items.find((pair) => isScalar(pair.key) && pair.key.value === name) ?? {};
  if (!isNode(key) || !isNode(value) || !key.range || !value.range) return undefined;
  const [start] = key.range;
  const source = text.slice(start, value.range[1]).trimEnd();
  const newLine = '\n'.padEnd(start - text.lastIndexOf('\n', start));
  return { start, end: start + source.length, source, newLine, checksum: digest(value.toJSON()) };
}

const fieldText = (field: object, newLine: string): string => yamlText(field).trimEnd().replaceAll('\n', newLine);

/** Returns no splice if the team has changed the headers. */
function headerSplices({ specFile: { text }, signature, isSpecEdited }: WrittenSpec, item: YAMLMap, { headers }: ChatSpec): Splice[] {
  const field = fieldIn(text, item, 'headers');
  if (field === undefined || (isSpecEdited && (field.checksum !== signature.headers || commentsIn(field.source).length > 0))) return [];
  return [{ ...field, text: field.checksum === digest(headers) ? field.source : fieldText({ headers }, field.newLine) }];
}

/** Adds or removes the `skip` for a broken link, and leaves any other alone. */
function skipSplices(text: string, item: YAMLMap, hasBrokenLink: boolean): Splice[] {
  const [chat, skip] = [fieldIn(text, item, 'chat'), fieldIn(text, item, 'skip')];
  if (hasBrokenLink && chat !== undefined && !item.has('skip'))
    return [{ start: chat.start, end: chat.start, text: fieldText({ skip: SKIP_REASONS.brokenLink }, chat.newLine) + chat.newLine }];
  if (hasBrokenLink || skip?.checksum !== digest(SKIP_REASONS.brokenLink)) return [];
  return [text.startsWith(skip.newLine, skip.end) ? { ...skip, end: skip.end + skip.newLine.length, text: '' } : { ...skip, text: '' }];
}

/**
 * Returns the text of an earlier spec, in which the parts that are still the lab's follow the application.
 * @param takesRequest whether the spec gets the new request
 */
export function updatedText(earlier: WrittenSpec, spec: ChatSpec, takesRequest: boolean): string {
  const { specFile, signature: before, isSpecEdited } = earlier;
  const now = signatureOf(spec);
  const { contents, errors } = parseDocument(specFile.text);
  const items = isSeq(contents) && errors.length === 0 ? contents.items.filter((item) => isMap(item)) : [];
  const own = items.filter((item) => !item.flow && item.getIn(['chat', 'file']) === before.requestName);
  const ofHeaders = own.flatMap((item) => headerSplices(earlier, item, spec));
  const hasLinkChanged = takesRequest && before.hasBrokenLink !== now.hasBrokenLink;
  const ofSkip = hasLinkChanged ? own.flatMap((item) => skipSplices(specFile.text, item, now.hasBrokenLink)) : [];
  const ofRequest = takesRequest ? now : before;
  const text = orderBy([...ofHeaders, ...ofSkip], ['start'], ['desc'])
    .reduce((whole, { start, end, text: part }) => whole.slice(0, start) + part + whole.slice(end), specFile.text)
    .replaceAll(before.requestName, ofRequest.requestName)
    .replace(OLD_NOTICE, NOTICE);
  const signature = {
    ...ofRequest,
    spec: isSpecEdited ? before.spec : checksumOf({ ...specFile, text }),
    headers: ofHeaders.length > 0 ? now.headers : before.headers,
  };
  return text.replace(CHECKSUMS, checksumLine(specFile.name, signature));
}
