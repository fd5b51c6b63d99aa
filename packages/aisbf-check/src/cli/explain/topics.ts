/** Maps a name that `explain` takes to the parts of the manual that it prints, each as `PAGE` or `PAGE#Heading`. */
type Topics = Readonly<Record<string, readonly string[]>>;

/** Messages and earlier versions use these names, so none may be removed. */
export const TOPICS: Topics = {
  against: ['ci#Compare with production', 'comparisons#Two clusters'],
  changes: ['diagnose#What changed', 'comparisons#Two runs'],
  'cluster-file': ['cluster-file', 'cluster-keys'],
  contracts: ['compatibility#AISBF releases'],
  drill: ['drill', 'lab-keys#How a drill runs'],
  'early-findings': ['diagnose#During an incident'],
  engines: ['lab#Engines', 'lab-keys#Containers'],
  faq: ['ci#Exit code 2', 'ci#Known failures', 'start#Permissions', 'start#What a run costs', 'diagnose#Read the report'],
  findings: ['diagnose#Read the report'],
  fleet: ['nightly#Many clusters', 'commands#Records, history and fleets'],
  init: ['start#Describe your cluster', 'start#Get a token', 'commands#init and doctor'],
  install: ['start#Install', 'compatibility#Installing'],
  kubernetes: ['nightly#Kubernetes', 'deploy#Helm chart'],
  load: ['start#What a run costs', 'limits#Load'],
  metrics: ['nightly#Metrics', 'reports#Metrics'],
  'own-checks': ['extend#A check of your own', 'api#Checks'],
  'own-tests': ['specs#In Vitest', 'api#The plugin', 'extend#An assertion on every node', 'api#clusterTests'],
  patterns: ['reports#Patterns', 'limits#Repeats'],
  proxy: ['cluster-file#A proxy', 'cluster-keys#Proxies'],
  'reading-the-report': ['diagnose#Read the report'],
  'released-nodes': ['lab#Released nodes', 'compatibility#AISBF releases'],
  reproduce: ['reproduce', 'diagnose#Run records', 'diagnose#Verify the fix'],
  shards: ['ci#Shards', 'deploy#Shards', 'deploy#Shards in Kubernetes', 'diagnose#Vantage points'],
  specs: ['specs', 'spec-keys'],
  'start-lab': ['extend#A lab in your tests', 'api#Labs', 'api#Faults'],
};

/** These are short enough for a search to find them by their words. */
export const QUESTIONS: Topics = {
  'exit-2-why': ['ci#Exit code 2'],
  'what-does-not-evaluated-mean': ['diagnose#Tests without a result'],
  'it-passed-how-much-was-covered': ['diagnose#What a pass covers'],
  'why-did-it-not-probe-my-rotation': ['start#Cooldowns'],
  'does-it-cost-anything': ['start#What a run costs'],
  'is-it-safe-in-production': ['start#Permissions'],
  'what-is-the-dedicated-test-user': ['cluster-file#The dedicated test user'],
  'which-rights-does-it-need-in-mysql-and-redis': ['grants'],
  'health-is-200-everywhere-and-it-reports-a-failing-node-who-is-right': ['diagnose#A failing node that looks healthy'],
  'two-nodes-differ-which-one-is-wrong': ['diagnose#Two nodes that differ'],
  'i-know-about-this-failure-how-do-i-keep-the-gate-green-until-it-is-repaired': ['ci#Known failures'],
  'can-i-read-a-run-again-or-send-it-to-a-colleague': ['diagnose#Run records'],
  'all-nodes-look-alike-behind-my-company-s-proxy': ['cluster-file#A proxy'],
  'the-lab-does-not-start': ['lab#Engines'],
  'a-word-on-this-page-is-new-to-me': ['glossary'],
};
