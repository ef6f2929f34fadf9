// AMQP's exchanges and bindings by virtual host, and the connections of all nodes.
import { call } from '../core/api.js';
import { count, plural, time } from '../core/format.js';
import { usePoll } from '../core/hooks.js';
import { link } from '../core/place.js';
import { html, useState } from '../core/view.js';
import { Badge, Card, Field, Filter, Heading, Icon, matches, Problem } from '../parts/basics.js';
import { Confirmation, Deletion, Dialog, open } from '../parts/dialog.js';
import { Table } from '../parts/table.js';

const TYPES = ['direct', 'fanout', 'topic', 'headers'];
const KINDS = ['queue', 'exchange', 'topic'];

const isPredeclared = ({ name }) => name === '' || name.startsWith('amq.');
const options = (values) => values.map((value) => html`<option value=${value}>${value}</option>`);
const mono = (text) => html`<bdi class="mono">${text}</bdi>`;

/** The name under which the page of queues lists a queue of a virtual host. */
const queueName = (host, name) => (host === '/' || /^amq\.gen-\d+-/.test(name) ? name : `vhost:${host}:${name}`);

function End({ host, end: { kind, name } }) {
  const place = { queue: link('queues', queueName(host, name)), topic: link('topics', name) }[kind];
  return html`<span class="quiet">${kind}</span> ${place ? html`<a href=${place}><bdi>${name}</bdi></a>` : html`<bdi>${name}</bdi>`}`;
}

const exchangeColumns = (virtualHost) => [
  {
    title: 'Exchange',
    of: (exchange) => exchange.name,
    show: (name, exchange) => html`
      <div class="row">
        <b><bdi>${name || '(default)'}</bdi></b>
        ${exchange.autoDelete && html`<${Badge}>auto-delete<//>`}
        ${exchange.internal && html`<${Badge}>internal<//>`}
      </div>`,
  },
  { title: 'Type', of: (exchange) => exchange.type },
  { title: 'Arguments', minor: true, of: (exchange) => exchange.arguments, show: mono },
  {
    label: 'Actions',
    show: (exchange) => !isPredeclared(exchange) && html`
      <button onClick=${() => open(html`
        <${Deletion} noun="exchange" name=${exchange.name} loss="its bindings"
          onDelete=${() => call('ExchangeAdmin/Delete', { virtualHost, name: exchange.name })} />`)}>Delete</button>`,
  },
];

const bindingColumns = (virtualHost) => [
  { title: 'Source', of: (binding) => binding.source.name, show: (_, binding) => html`<${End} host=${virtualHost} end=${binding.source} />` },
  {
    title: 'Destination',
    of: (binding) => binding.destination.name,
    show: (_, binding) => html`<${End} host=${virtualHost} end=${binding.destination} />`,
  },
  { title: 'Key', of: (binding) => binding.key, show: mono },
  { title: 'Arguments', minor: true, of: (binding) => binding.arguments, show: mono },
  {
    label: 'Actions',
    show: (binding) => html`
      <button onClick=${() => open(html`
        <${Confirmation} title="Remove binding" action="Unbind" done="The binding is removed."
            onConfirm=${() => call('ExchangeAdmin/Unbind', { virtualHost, binding })}>
          <b><bdi>${binding.destination.name}</bdi></b> gets no more messages through this binding.
        <//>`)}>Unbind</button>`,
  },
];

const CONNECTIONS = [
  {
    title: 'Client',
    of: (one) => one.name || one.peer,
    show: (name, one) => html`<div class="row"><b><bdi>${name}</bdi></b>${one.blocked && html`<${Badge} tone="warn">blocked<//>`}</div>`,
  },
  { title: 'Protocol', of: (one) => one.protocol },
  { title: 'User', minor: true, of: (one) => one.principal.replace(/^User:/, '') },
  { title: 'Address', minor: true, of: (one) => one.peer },
  { title: 'Since', minor: true, of: (one) => `${one.sinceMs}`, show: (since) => time(Number(since)) },
  { title: 'Node', number: true, minor: true, of: (one) => one.node },
  { title: 'Consumers', number: true, minor: true, of: (one) => one.consumers, show: count },
  { title: 'Published', number: true, of: (one) => one.publishedTotal, show: count },
];

export function Exchanges() {
  const [virtualHost, setHost] = useState('/');
  const [text, setText] = useState('');
  const hosts = usePoll('ExchangeAdmin/ListHosts').data?.names ?? [];
  const { data, error } = usePoll('ExchangeAdmin/List', { virtualHost });
  const bound = usePoll('ExchangeAdmin/ListBindings', { virtualHost }).data;
  const clients = usePoll('ExchangeAdmin/ListConnections').data;
  const bindings = bound?.bindings.filter(({ source, destination }) => matches(source.name, text) || matches(destination.name, text));
  return html`
    <${Heading} title="Exchanges" note=${data && plural(data.exchanges.length, 'exchange')}>
      ${hosts.length > 1 && html`
        <select aria-label="Virtual host" value=${virtualHost} onChange=${(event) => setHost(event.currentTarget.value)}>${options(hosts)}</select>`}
      <button onClick=${() => open(html`<${NewBinding} virtualHost=${virtualHost} />`)}>Bind</button>
      <button class="primary" onClick=${() => open(html`<${Creation} virtualHost=${virtualHost} />`)}><${Icon} name="plus" />Create exchange</button>
    <//>
    <${Problem} error=${error} />
    ${(data?.next > 0 || bound?.next > 0) && html`<p class="notice">Not all are listed here. The command akkord exchange lists all.</p>`}
    ${clients?.silentNodes.length > 0 && html`<p class="notice">The connections of node ${clients.silentNodes.join(', ')} are missing.</p>`}
    <${Card}>
      <header><${Filter} label="Filter exchanges and bindings" onText=${setText} /></header>
      <${Table} columns=${exchangeColumns(virtualHost)} rows=${data?.exchanges.filter(({ name }) => matches(name, text))}
        empty="No exchange has that in its name." />
    <//>
    <${Card} title="Bindings"><${Table} columns=${bindingColumns(virtualHost)} rows=${bindings} keyOf=${JSON.stringify} empty="No bindings." /><//>
    <${Card} title="Connections">
      <${Table} columns=${CONNECTIONS} rows=${clients?.connections.filter((one) => one.virtualHost === virtualHost)}
        keyOf=${(one) => `${one.node} ${one.peer} ${one.sinceMs}`} empty="No connections." />
    <//>`;
}

function Creation({ virtualHost }) {
  async function create({ exchange, type, alternate }) {
    const given = alternate ? JSON.stringify({ 'alternate-exchange': alternate }) : '';
    await call('ExchangeAdmin/Create', { virtualHost, exchange: { name: exchange, type, durable: true, arguments: given } });
    return `The exchange ${exchange} is created.`;
  }
  return html`
    <${Dialog} title="Create exchange" action="Create" onSubmit=${create}>
      <div class="fields">
        <${Field} label="Name"><input name="exchange" dir="auto" required /><//>
        <${Field} label="Type"><select name="type">${options(TYPES)}</select><//>
      </div>
      <${Field} label="Alternate exchange"><input name="alternate" dir="auto" placeholder="None" /><//>
    <//>`;
}

function NewBinding({ virtualHost }) {
  async function bind({ sourceKind, source, destinationKind, destination, key, matched }) {
    const ends = { source: { kind: sourceKind, name: source }, destination: { kind: destinationKind, name: destination } };
    await call('ExchangeAdmin/Bind', { virtualHost, binding: { ...ends, key, arguments: matched } });
    return `${source} is bound to ${destination}.`;
  }
  return html`
    <${Dialog} title="Add binding" action="Bind" onSubmit=${bind}>
      <div class="fields">
        <${Field} label="From"><select name="sourceKind">${options(KINDS.slice(1))}</select><//>
        <${Field} label="Source"><input name="source" dir="auto" required /><//>
      </div>
      <div class="fields">
        <${Field} label="To"><select name="destinationKind">${options(KINDS)}</select><//>
        <${Field} label="Destination"><input name="destination" dir="auto" required /><//>
      </div>
      <div class="fields">
        <${Field} label="Key"><input name="key" dir="auto" /><//>
        <${Field} label="Headers to match (JSON)"><input name="matched" placeholder="None" /><//>
      </div>
    <//>`;
}
