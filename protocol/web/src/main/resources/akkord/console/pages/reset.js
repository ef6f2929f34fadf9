// Sets the offsets of a group. What is applied is exactly what the preview shows.
import { call } from '../core/api.js';
import { count, index, plural, sum } from '../core/format.js';
import { usePoll, useTask } from '../core/hooks.js';
import { html, useState } from '../core/view.js';
import { Badge, Field, Problem } from '../parts/basics.js';
import { Dialog } from '../parts/dialog.js';
import { Table } from '../parts/table.js';

const TARGETS = {
  earliest: { label: 'The beginning', find: (at) => at.start },
  latest: { label: 'The end', find: (at) => at.end },
  time: { label: 'A time', input: ['Time', 'datetime-local'], find: firstAtTime },
  offset: { label: 'An offset', input: ['Offset', 'number'], find: (at, value) => +value },
  shift: { label: 'Shift by', input: ['Records', 'number'], find: (at, value) => (at.before ?? at.start) + +value },
};

async function firstAtTime({ topic, partition, end }, value, signal) {
  const partitions = [{ topic, partition, start: { timestampMs: new Date(value).getTime() } }];
  const [read] = (await call('Fetch/Fetch', { partitions, maxBytes: 1, uncommitted: true }, signal)).partitions;
  if (read?.error) throw new Error(read.error.message);
  return +(read?.records[0]?.offset ?? read?.nextOffset ?? end);
}

async function plan(offsets, choice, signal) {
  const rows = [];
  for (const topic of choice.topic ? [choice.topic] : new Set(offsets.map((offset) => offset.topic))) {
    const [described, measured] = await Promise.all([
      call('Topics/Describe', { name: topic }, signal),
      call('Monitor/MeasureTopics', { topic }, signal),
    ]);
    const logs = index(measured.topics[0].partitions, (log) => log.partition);
    const committed = new Map(offsets.filter((one) => one.topic === topic).map((one) => [one.partition, +one.offset]));
    for (const { partition } of described.topic.partitions) {
      if (choice.partition && +choice.partition !== partition) continue;
      const log = logs.get(partition);
      if (!log) throw new Error(`The leader of ${topic}-${partition} does not answer.`);
      const at = { topic, partition, start: +log.logStartOffset, end: +log.lastStableOffset, before: committed.get(partition) };
      const wanted = await TARGETS[choice.to].find(at, choice[choice.to], signal);
      const offset = Math.max(at.start, Math.min(+log.highWatermark, wanted));
      rows.push({ ...at, offset, change: offset - (at.before ?? offset), lag: log.highWatermark - offset });
    }
  }
  return rows;
}

const COLUMNS = [
  { title: 'Partition', of: (row) => `${row.topic}-${row.partition}` },
  { title: 'Now', number: true, of: (row) => row.before, show: count },
  { title: 'Then', number: true, of: (row) => row.offset, show: (offset) => html`<b>${count(offset)}</b>` },
  { title: 'Lag then', number: true, of: (row) => row.lag, show: count },
];

export function Reset({ name }) {
  const { data: group, error } = usePoll('Groups/Describe', { name }, 2000);
  const topics = usePoll('Topics/List', {}, 60000).data?.topics ?? [];
  const [choice, setChoice] = useState({ to: 'earliest' });
  const [planned, setPlanned] = useState({});
  const { input } = TARGETS[choice.to];
  const isComplete = !input || Boolean(choice[choice.to]);
  const inputs = JSON.stringify([choice, group?.offsets.map((one) => one.offset)]);
  useTask(async (signal) => {
    if (!group || !isComplete) return;
    const outcome = await plan(group.offsets, choice, signal).then((rows) => ({ rows }), (failure) => ({ failure }));
    if (!signal.aborted) setPlanned({ inputs, ...outcome });
  }, [inputs]);

  const { rows, failure } = planned.inputs === inputs ? planned : {};
  const members = group?.members.length;
  async function apply() {
    await call('Groups/SetOffsets', { name, offsets: rows.map(({ topic, partition, offset }) => ({ topic, partition, offset })) });
    return `${plural(rows.length, 'offset')} of ${name} set.`;
  }
  const skipped = sum(rows, (row) => Math.max(0, row.change));
  return html`
    <${Dialog} title="Reset offsets" action="Apply" disabled=${!rows?.length || members > 0} onSubmit=${apply} onValues=${setChoice}>
      <div class="fields">
        <${Field} label="Move to">
          <select name="to">${Object.entries(TARGETS).map(([id, { label }]) => html`<option value=${id}>${label}</option>`)}</select>
        <//>
        ${input && html`<${Field} key=${choice.to} label=${input[0]}><input name=${choice.to} type=${input[1]} step="1" required /><//>`}
      </div>
      <div class="fields">
        <${Field} label="Topic">
          <select name="topic">
            <option value="">All its topics</option>
            ${topics.map((one) => html`<option key=${one.name} value=${one.name}>${one.name}</option>`)}
          </select>
        <//>
        <${Field} label="Partition"><input name="partition" type="number" min="0" placeholder="All" /><//>
      </div>
      <${Problem} error=${error ?? failure} />
      ${isComplete && !failure && html`
        <section class="card preview" aria-label="Preview">
          <${Table} columns=${COLUMNS} rows=${rows} empty="Choose a topic, and a partition that it has." />
        </section>`}
      ${rows && html`
        <p class="row">
          <${Badge} tone="accent">${plural(sum(rows, (row) => Math.max(0, -row.change)), 'record')} read again<//>
          <${Badge} tone=${skipped ? 'warn' : ''}>${plural(skipped, 'record')} skipped<//>
        </p>`}
      ${members > 0 && html`<p class="notice warn">The group has ${plural(members, 'member')}. Offsets can be set once all have stopped.</p>`}
    <//>`;
}
