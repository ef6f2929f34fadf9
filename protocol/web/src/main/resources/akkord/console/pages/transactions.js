// Transactional ids with their last transactions, and the transactions that are open in a topic.
import { call } from '../core/api.js';
import { count, duration, index, plural, time } from '../core/format.js';
import { usePoll } from '../core/hooks.js';
import { link } from '../core/place.js';
import { html, useState } from '../core/view.js';
import { Badge, Card, Figures, Filter, Heading, matches, Problem } from '../parts/basics.js';
import { Confirmation, open } from '../parts/dialog.js';
import { Table } from '../parts/table.js';
import { HIDDEN } from '../parts/waiting.js';

const STATES = {
  Empty: ['Empty', ''],
  Ongoing: ['Open', 'warn'],
  PrepareCommit: ['Committing', 'accent'],
  PrepareAbort: ['Aborting', 'accent'],
  CompleteCommit: ['Committed', 'good'],
  CompleteAbort: ['Aborted', ''],
};

const isOpen = (transaction) => transaction.state === 'Ongoing';
const age = (transaction) => (isOpen(transaction) && transaction.startedMs ? Math.max(0, Date.now() - transaction.startedMs) : undefined);
const idLink = (id) => html`<a class="title" href=${link('transactions', id)}><bdi>${id}</bdi></a>`;

function State({ state }) {
  const [label, tone] = STATES[state] ?? [state, ''];
  return html`<${Badge} tone=${tone}>${label}<//>`;
}

const COLUMNS = [
  { title: 'Transactional id', of: (one) => one.transactionalId, show: idLink },
  { title: 'State', of: (one) => one.state, show: (state) => html`<${State} state=${state} />` },
  { title: 'Producer', number: true, minor: true, of: (one) => one.producerId },
  { title: 'Open for', number: true, of: age, show: duration },
];

export function Transactions() {
  const [text, setText] = useState('');
  const { data, error } = usePoll('Transactions/List');
  const all = data?.transactions;
  const rows = all?.filter((one) => matches(one.transactionalId, text)).sort((a, b) => (age(b) ?? -1) - (age(a) ?? -1));
  return html`
    <${Heading} title="Transactions" note=${all && `${plural(all.length, 'transactional id')}, ${count(all.filter(isOpen).length)} open`} />
    <${Problem} error=${error} />
    <${Card}>
      <header><${Filter} label="Filter transactional ids" onText=${setText} /></header>
      <${Table} columns=${COLUMNS} rows=${rows} empty=${text ? 'No transactional id matches.' : 'No producer has used transactions yet.'} />
    <//>`;
}

const abortById = (id, ifStartedMs) => open(html`
  <${Confirmation} title="Abort transaction" action="Abort" done="The transaction of ${id} is aborted."
      onConfirm=${() => call('Transactions/ForceAbort', { transactionalId: id, ifStartedMs })}>
    This aborts the open transaction of <b><bdi>${id}</bdi></b> and fences its producer. Readers of committed records skip what it wrote.
  <//>`);

const abortHanging = ({ topic, partition, producerId }) => open(html`
  <${Confirmation} title="Abort hanging transaction" action="Abort" done="The transaction of producer ${producerId} is aborted."
      onConfirm=${() => call('Transactions/ForceAbort', { hanging: { topic, partition, producerId } })}>
    No coordinator knows this transaction of producer ${producerId}, so it never ends by itself. This aborts it in <b>${topic}-${partition}</b>.
  <//>`);

const uncommittedLink = (topic, filter) =>
  `${link('topics', topic, 'messages')}?${new URLSearchParams({ ...filter, isolation: 'uncommitted' })}`;

export function Transaction({ name }) {
  const { data, error } = usePoll('Transactions/Describe', { transactionalId: name }, 3000);
  if (!data) return html`<${Heading} title=${name} within="Transactions" /><${Problem} error=${error} />`;
  const { transaction, epoch, timeoutMs, partitions, groups } = data;
  const partitionColumns = [{
    title: 'Partition',
    of: (one) => `${one.topic}-${one.partition}`,
    show: (place, { topic, partition }) => html`<a class="title" href=${uncommittedLink(topic, { partition })}>${place}</a>`,
  }];
  const groupColumns = [
    { title: 'Group', of: (group) => group, show: (group) => html`<a class="title" href=${link('groups', group)}><bdi>${group}</bdi></a>` },
  ];
  return html`
    <${Heading} title=${name} within="Transactions" note=${html`<${State} state=${transaction.state} />`}>
      ${isOpen(transaction) && html`<button class="danger" onClick=${() => abortById(name, transaction.startedMs)}>Abort</button>`}
    <//>
    <${Problem} error=${error} />
    <${Figures} items=${[
      ['Open for', duration(age(transaction)), isOpen(transaction) && `since ${time(transaction.startedMs)}`],
      ['Timeout', duration(timeoutMs), 'until it is aborted'],
      ['Producer', transaction.producerId],
      ['Epoch', count(epoch)],
    ]} />
    <div class="columns">
      <${Card} title="Partitions"><${Table} columns=${partitionColumns} rows=${partitions} empty="No partition waits for this transaction." /><//>
      <${Card} title="Offsets of groups"><${Table} columns=${groupColumns} rows=${groups} empty="No offsets wait for this transaction." /><//>
    </div>`;
}

/** A topic's tab. A transaction that hangs has no transactional id, and shows only here. */
export function OpenTransactions({ topic, usage }) {
  const { data, error } = usePoll('Transactions/ListOpen', { topic: topic.name });
  const ends = index(usage?.partitions, (one) => one.partition);
  const columns = [
    {
      title: 'Transaction',
      of: (one) => one.transactionalId,
      show: (id) => (id === HIDDEN ? '–' : id ? idLink(id) : html`<${Badge} tone="bad">hanging<//>`),
    },
    { title: 'Producer', number: true, minor: true, of: (one) => one.producerId },
    { title: 'Partition', number: true, of: (one) => one.partition },
    {
      title: 'First offset',
      number: true,
      of: (one) => one.firstOffset,
      show: (offset, { partition }) => html`<a href=${uncommittedLink(topic.name, { partition, offset, order: 'oldest' })}>${count(offset)}</a>`,
    },
    { title: 'Records waiting', number: true, of: (one) => Math.max(0, ends.get(one.partition)?.highWatermark - one.firstOffset), show: count },
    { title: 'Last write', number: true, minor: true, of: (one) => one.lastTimestampMs, show: time },
    {
      label: 'Actions',
      show: (one) => one.transactionalId !== HIDDEN && html`
        <button class="small danger" onClick=${() => (one.transactionalId ? abortById(one.transactionalId) : abortHanging(one))}>Abort</button>`,
    },
  ];
  return html`
    <${Problem} error=${error} />
    ${(data || !error) && html`
      <${Card} title="Open transactions">
        <${Table} columns=${columns} rows=${data?.transactions} keyOf=${(one) => `${one.partition}/${one.producerId}`}
            empty="No transaction is open in this topic." />
      <//>`}`;
}
