import { answered, unanswered } from '../../../../testing/checks/outcomes.js';
import { http, instead } from '../../../../testing/stored/edits.js';
import { namedIn } from '../../../../testing/stored/random-names.js';
import { healthy } from '../../../../testing/stored/records.js';
import { goesRed } from '../../../../testing/stored/reds.js';
import { sameInventory } from './check.js';

const twoNodes = { nodes: healthy().started.cluster.nodes.slice(0, 2) };

goesRed(sameInventory, [
  {
    fault: 'lacks a rotation',
    record: 'node-lacks-rotation@aisbf-3',
    test: 'aisbf-3/-/-/-/rotations',
    code: 'differs',
    data: {
      majorityNodes: ['aisbf-1', 'aisbf-2'].map((node) => namedIn('node-lacks-rotation@aisbf-3', node)),
      nodes: [namedIn('node-lacks-rotation@aisbf-3', 'aisbf-3')],
      item: 'rotations',
    },
    stillGreen: ['aisbf-1/-/-/-/rotations', 'aisbf-3/-/-/-/providers'],
  },
  {
    fault: 'other upstream',
    record: 'node-other-upstream@aisbf-3',
    test: 'aisbf-3/-/-/-/providers',
    code: 'differs',
    data: { diff: ['~ alpha.endpoint: "http://alpha.internal" -> "http://gamma.internal"'] },
  },
  ...['aisbf-1', 'aisbf-2'].map((node) => ({
    fault: 'two nodes differ',
    test: `${node}/-/-/-/version`,
    code: 'differs-no-majority',
    cluster: twoNodes,
    edits: [instead(http({ node: 'aisbf-2', path: '/version' }), answered(200, { version: '0.99.92' }))],
  })),
  {
    fault: 'no other node responds',
    test: 'aisbf-1/-/-/-/version',
    status: 'unknown',
    code: 'inconclusive',
    cluster: twoNodes,
    edits: [instead(http({ node: 'aisbf-2' }), unanswered('refused'))],
  },
  {
    fault: 'down',
    record: 'node-down@aisbf-2',
    test: 'aisbf-2/-/-/-/rotations',
    code: 'no-answer',
    stillGreen: ['aisbf-1/-/-/-/rotations'],
  },
]);
