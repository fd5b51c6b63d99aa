import { escapeRegExp } from 'es-toolkit';

export interface ClusterTitle {
  readonly title: string;
  readonly nodes: readonly string[];
}

function withoutNodeName({ title, nodes: [node] }: ClusterTitle): string {
  if (node === undefined) return title;
  // A node of a DNS name is `pods-*` in a fingerprint, and `pods-2 (10.0.0.7)` in a title.
  const dnsId = /^(.+)-\*\d*$/.exec(node)?.[1];
  const pattern = dnsId === undefined ? escapeRegExp(node) : `${escapeRegExp(dnsId)}-\\d+(?: \\([\\da-f.:]+\\))?`;
  const name = new RegExp(`(?:\\bnode )?(?<![\\w-])${pattern}(?![\\w-])`);
  return title.replace(name, (_name, offset: number) => (offset === 0 ? 'A node' : 'a node'));
}

/**
 * Returns one title for the same finding in several clusters. Each cluster names its nodes differently, so `n3 does not respond` and
 * `west does not respond` become `A node does not respond`. Any other word that differs, such as a duration, becomes an ellipsis.
 */
export function sharedTitle(titles: readonly ClusterTitle[]): string {
  const first = titles[0]?.title ?? '';
  if (titles.every(({ title }) => title === first)) return first;
  // A title with several nodes abbreviates their names, so the names cannot be replaced. Such titles are ignored.
  const titlesWithAtMostOneNode = titles.filter(({ nodes }) => nodes.length <= 1);
  const [words, ...otherWordLists] = titlesWithAtMostOneNode.map((title) => withoutNodeName(title).split(' '));
  if (words === undefined) return first;
  // Titles are compared word by word, which needs the same number of words.
  const comparableWordLists = otherWordLists.filter(({ length }) => length === words.length);
  return words.map((word, index) => (comparableWordLists.every((other) => other[index] === word) ? word : '…')).join(' ');
}
