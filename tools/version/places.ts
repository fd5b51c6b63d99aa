import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { globSync } from 'tinyglobby';

const MANIFESTS = ['package.json', 'packages/*/package.json', 'package-lock.json'];

/** Each pattern matches the text that stands before this project's version. */
const PLACES: readonly { readonly files: readonly string[]; readonly before: RegExp }[] = [
  { files: MANIFESTS, before: /^ {2}"version": "/ },
  // The ranges of peers rise too, because the lab and the nightly package use the exports of their own release.
  { files: MANIFESTS, before: /"(?:aisbf-check(?:-lab|-nightly)?|fake-aisbf)": "\^?/ },
  { files: ['package-lock.json'], before: /^ {4}"(?:packages\/[\w-]+)?": \{\s+(?:"name": "[\w-]+",\s+)?"version": "/ },
  { files: ['deploy/helm/*/Chart.yaml'], before: /^(?:version: |appVersion: ")/ },
  { files: ['deploy/**/*.yaml'], before: /app\.kubernetes\.io\/version: "/ },
  { files: ['README.md', '{deploy,docker,docs,examples}/**/*.{md,yaml,yml}'], before: /\/aisbf-check:/ },
];

/** Returns the new text of each file that states another version, by its path from `root`. */
export function editsForVersion(version: string, root: string): ReadonlyMap<string, string> {
  const edits = new Map<string, string>();
  for (const { files, before } of PLACES) {
    const pattern = new RegExp(String.raw`(${before.source})\d+\.\d+\.\d+`, 'gm');
    for (const file of globSync(files, { cwd: root, ignore: '**/node_modules' })) {
      const text = edits.get(file) ?? readFileSync(join(root, file), 'utf8');
      const edited = text.replace(pattern, (_match, start: string) => start + version);
      if (edited !== text) edits.set(file, edited);
    }
  }
  return edits;
}
