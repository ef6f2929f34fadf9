import { byteRate, bytes, count, duration, index, most, plural, rate, sum } from '../core/format.js';
import { useEvents, usePoll } from '../core/hooks.js';
import { link } from '../core/place.js';
import { html, useMemo } from '../core/view.js';
import { Badge, Bar, Card, Figures, Heading, Problem, Silent } from '../parts/basics.js';
import { Chart } from '../parts/chart.js';
import { Table } from '../parts/table.js';
import { Events } from './story.js';

const STATUS_TONES = { up: 'good', leaving: 'warn' };

/** The nodes, without the zeros that stand for counts which the user may not see. */
export const visibleNodes = ({ nodes, countsHidden }) =>
  (countsHidden ? nodes.map((node) => ({ ...node, leaders: undefined, replicas: undefined })) : nodes);

export const NodeStatus = ({ node, cluster }) => html`
  <${Badge} tone=${STATUS_TONES[node.status] ?? 'bad'}>${node.status}<//>
  ${node.id === cluster.controllerNode && html`<${Badge} tone="accent">controller<//>`}`;

export function Cluster() {
  const { data: cluster, error } = usePoll('Cluster/Describe');
  const usage = usePoll('Monitor/MeasureNodes', { samples: 180 });
  const story = useEvents(6);
  const nodes = usage.data?.nodes;
  const points = useMemo(() => throughput(nodes), [nodes]);
  const now = points.at(-1)?.[1];
  const used = index(nodes, (node) => node.id);
  const counts = cluster?.countsHidden ? undefined : cluster;
  const note = cluster && html`
    ${!error && nodes && html`<${Health} cluster=${cluster} nodes=${nodes} />`}
    ${cluster.version && html`<span>Akkord ${cluster.version}</span>`}<span class="mono">${cluster.clusterId}</span>`;
  return html`
    <${Heading} title="Cluster" note=${note} />
    <${Problem} error=${error ?? usage.error} />
    <${Silent} answer=${usage.data} />
    <${Figures} items=${[
      ['Nodes up', count(sum(cluster?.nodes, (node) => node.status === 'up')), cluster && `of ${cluster.nodes.length}`],
      ['Topics', count(counts?.topics), counts && plural(counts.partitions, 'partition')],
      ['Stored', bytes(sum(nodes, (node) => node.logBytes)), 'in all replicas'],
      ['Records in', rate(now?.recordsIn), byteRate(now?.bytesIn)],
    ]} />
    ${nodes && html`
      <div class="columns">
        <${Chart} title="Throughput" points=${points} lines=${{ In: 'bytesIn', Out: 'bytesOut' }} format=${byteRate} />
        <${Chart} title="Records" points=${points} lines=${{ In: 'recordsIn' }} format=${rate} />
      </div>`}
    ${cluster && html`
      <${Card} title="Nodes">
        <${Table} columns=${columns(cluster)} rows=${visibleNodes(cluster).map((node) => ({ ...used.get(node.id), ...node }))} />
      <//>`}
    ${story.events.length > 0 && html`
      <${Card} title="Lately" aside=${html`<a href=${link('story')}>The whole story</a>`}><${Events} events=${story.events} /><//>`}`;
}

/** The nodes' samples added up by their age, so that their clocks do not matter. */
function throughput(nodes = []) {
  const length = most(nodes, (node) => node.throughput.length);
  return Array.from({ length }, (_, at) => {
    const age = (length - 1 - at) * nodes[0].sampleIntervalMs;
    const total = (name) => sum(nodes, (node) => node.throughput.at(-1 - Math.round(age / node.sampleIntervalMs))?.[name]);
    return [Date.now() - age, { bytesIn: total('bytesIn'), bytesOut: total('bytesOut'), recordsIn: total('recordsIn') }];
  });
}

function Health({ cluster, nodes }) {
  const troubles = [
    ['bad', +(cluster.controllerNode < 0), 'controller', 'missing'],
    ['bad', cluster.offlinePartitions, 'partition', 'offline'],
    ['bad', sum(nodes, (node) => node.folders.filter((folder) => folder.failure).length), 'folder', 'failed'],
    ['warn', sum(cluster.nodes, (node) => node.status !== 'up' || !nodes.some(({ id }) => id === node.id)), 'node', 'away'],
    ['warn', sum(nodes, (node) => node.underReplicatedPartitions), 'partition', 'under-replicated'],
  ].filter(([, number]) => number > 0);
  const badges = troubles.map(([tone, number, noun, state]) => html`<${Badge} tone=${tone}>${plural(number, noun)} ${state}<//>`);
  if (!troubles.length) badges.push(html`<${Badge} tone="good">Healthy<//>`);
  if (cluster.unreplicatedTopics > 0) badges.push(html`<${Badge} tone="warn">${plural(cluster.unreplicatedTopics, 'topic')} with one replica<//>`);
  return badges;
}

function Disk({ folder }) {
  if (folder.failure) return html`<p class="notice bad">${folder.path}: ${folder.failure}</p>`;
  const share = 1 - folder.usableBytes / folder.totalBytes;
  return html`
    <div title=${folder.path}>
      <${Bar} share=${share} tone=${share > 0.95 ? 'bad' : share > 0.85 ? 'warn' : ''} />
      <small>${bytes(folder.usableBytes)} free of ${bytes(folder.totalBytes)}</small>
    </div>`;
}

const columns = (cluster) => [
  {
    title: 'Node',
    of: (node) => node.id,
    show: (id, node) => html`
      <div class="row">
        <a class="title" href=${link('cluster', id)}>Node ${id}</a>
        <${NodeStatus} node=${node} cluster=${cluster} />
      </div>
      <small>${[`${node.host}:${node.kafkaPort}`, node.rack, node.version].filter(Boolean).join(' · ')}</small>`,
  },
  { title: 'Leaders', number: true, of: (node) => node.leaders, show: count },
  { title: 'Replicas', number: true, minor: true, of: (node) => node.replicas, show: count },
  { title: 'In', number: true, minor: true, of: (node) => node.throughput?.at(-1)?.bytesIn, show: byteRate },
  { title: 'Out', number: true, minor: true, of: (node) => node.throughput?.at(-1)?.bytesOut, show: byteRate },
  { title: 'Stored', number: true, minor: true, of: (node) => node.logBytes, show: bytes },
  {
    title: 'Disks',
    of: (node) => sum(node.folders, (folder) => folder.usableBytes),
    show: (_, node) => node.folders?.map((folder) => html`<${Disk} folder=${folder} />`) ?? '–',
  },
  {
    title: 'Heap',
    number: true,
    minor: true,
    of: (node) => node.heapUsedBytes,
    show: (used, node) => html`<span title="of ${bytes(node.heapMaxBytes)}">${bytes(used)}</span>`,
  },
  { title: 'Up for', number: true, minor: true, of: (node) => node.uptimeMs, show: duration },
];
