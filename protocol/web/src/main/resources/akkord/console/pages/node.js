// One node: its load and its settings.
import { call } from '../core/api.js';
import { bytes, count, duration } from '../core/format.js';
import { usePoll } from '../core/hooks.js';
import { html } from '../core/view.js';
import { Figures, Heading, Problem } from '../parts/basics.js';
import { NodeStatus, visibleNodes } from './cluster.js';
import { SettingsTable } from './settings.js';

const SCOPES = [
  { source: 'node', label: 'This node' },
  { source: 'cluster', label: 'All nodes' },
];

export function NodePage({ name }) {
  const { data: cluster } = usePoll('Cluster/Describe');
  const usage = usePoll('Monitor/MeasureNodes').data?.nodes.find((one) => `${one.id}` === name);
  const { data, error } = usePoll('Cluster/DescribeConfig', { node: name }, 30000);
  const node = cluster && visibleNodes(cluster).find((one) => `${one.id}` === name);
  const alter = (change, source) => call('Cluster/AlterConfig', { node: name, allNodes: source === 'cluster', ...change });
  const note = node && html`
    <${NodeStatus} node=${node} cluster=${cluster} />
    <span>${[node.host, `Kafka port ${node.kafkaPort}`, `gRPC port ${node.grpcPort}`, node.rack, node.version].filter(Boolean).join(' · ')}</span>`;
  return html`
    <${Heading} title="Node ${name}" within="Cluster" note=${note} />
    <${Figures} items=${[
      ['Leaders', count(node?.leaders), `of ${count(node?.replicas)} replicas`],
      ['Stored', bytes(usage?.logBytes)],
      ['Heap', bytes(usage?.heapUsedBytes), `of ${bytes(usage?.heapMaxBytes)}`],
      ['Up for', duration(usage?.uptimeMs)],
    ]} />
    <${Problem} error=${error} />
    ${data && html`<${SettingsTable} settings=${data.config} scopes=${SCOPES} onAlter=${alter} />`}`;
}
