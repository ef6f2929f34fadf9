import { call } from '../core/api.js';
import { count, index, plural, rate } from '../core/format.js';
import { usePoll } from '../core/hooks.js';
import { go, link } from '../core/place.js';
import { html, useMemo, useRef, useState } from '../core/view.js';
import { Badge, Card, Field, Filter, Heading, Icon, matches, Problem } from '../parts/basics.js';
import { Dialog, open } from '../parts/dialog.js';
import { Table } from '../parts/table.js';

/** The most names that QueueAdmin/Measure takes. */
const MEASURED_MAX = 200;
const TOTALS = { published: 'publishedTotal', delivered: 'deliveredTotal', acknowledged: 'acknowledgedTotal' };

export const kindOf = (queue) => queue.settings.kind.replace('QUEUE_KIND_', '').toLowerCase();

/** By queue name: messages a second between the last two responses. A queue has no entry until it was in both. */
export function useRates(response, queuesOf) {
  const last = useRef();
  return useMemo(() => {
    const before = last.current;
    const queues = response ? queuesOf(response).filter((queue) => queue.statistics) : [];
    const now = { at: performance.now(), queues: index(queues, (queue) => queue.name) };
    last.current = now;
    return new Map(queues.filter(({ name }) => before?.queues.has(name)).map(({ name, statistics }) => {
      const perSecond = (total) => Math.max(0, statistics[total] - before.queues.get(name).statistics[total]) / ((now.at - before.at) / 1000);
      return [name, Object.fromEntries(Object.entries(TOTALS).map(([label, total]) => [label, perSecond(total)]))];
    }));
  }, [response]);
}

export function Queues() {
  const [text, setText] = useState('');
  const { data, error } = usePoll('QueueAdmin/List');
  const found = data?.queues.filter((queue) => matches(queue.name, text));
  const measured = usePoll('QueueAdmin/Measure', { names: found?.slice(0, MEASURED_MAX).map((queue) => queue.name) ?? [] });
  const rates = useRates(measured.data, (response) => response.queues);
  const numbers = index(measured.data?.queues, (queue) => queue.name);
  const rows = found?.map((queue) => {
    const { statistics, error: failure } = numbers.get(queue.name) ?? {};
    return { ...queue, ...statistics, failure, rates: rates.get(queue.name) };
  });
  return html`
    <${Heading} title="Queues" note=${data && plural(data.queues.length, 'queue')}>
      <button class="primary" onClick=${() => open(html`<${Creation} />`)}><${Icon} name="plus" />Create queue</button>
    <//>
    <${Problem} error=${error ?? measured.error} />
    ${found?.length > MEASURED_MAX && html`<p class="notice">Only the first ${MEASURED_MAX} queues have numbers. Filter to see others.</p>`}
    <${Card}>
      <header><${Filter} label="Filter queues" onText=${setText} /></header>
      <${Table} columns=${COLUMNS} rows=${rows} empty=${text ? 'No queue has that in its name.' : 'No queues yet. Create the first one.'} />
    <//>`;
}

const COLUMNS = [
  {
    title: 'Name',
    of: (queue) => queue.name,
    show: (name, queue) => html`
      <div class="row">
        <a class="title" href=${link('queues', name)}><bdi>${name}</bdi></a>
        ${kindOf(queue) !== 'durable' && html`<${Badge}>${kindOf(queue)}<//>`}
        ${queue.ready > 0 && queue.consumers === 0 && html`<${Badge} tone="warn">no consumer<//>`}
        ${queue.failure && html`<span class="badge bad" title=${queue.failure.message}>not answering</span>`}
      </div>`,
  },
  { title: 'Ready', number: true, of: (queue) => queue.ready, show: count },
  { title: 'Held', number: true, of: (queue) => queue.held, show: count },
  { title: 'Delayed', number: true, minor: true, of: (queue) => queue.delayed, show: count },
  { title: 'Consumers', number: true, minor: true, of: (queue) => queue.consumers, show: count },
  { title: 'Published', number: true, minor: true, of: (queue) => queue.rates?.published, show: rate },
  { title: 'Acknowledged', number: true, minor: true, of: (queue) => queue.rates?.acknowledged, show: rate },
];

function Creation() {
  async function create({ queue, rejectWhenFull, ...chosen }) {
    const settings = Object.fromEntries(Object.entries(chosen).filter(([, value]) => value));
    await call('QueueAdmin/Create', { name: queue, settings: { ...settings, rejectWhenFull: Boolean(rejectWhenFull) } });
    go(link('queues', queue));
    return `The queue ${queue} is created.`;
  }
  const number = (label, name, least, placeholder = 'No limit') =>
    html`<${Field} label=${label}><input name=${name} type="number" min=${least} placeholder=${placeholder} /><//>`;
  return html`
    <${Dialog} title="Create queue" action="Create" onSubmit=${create}>
      <div class="fields">
        <${Field} label="Name"><input name="queue" dir="auto" required /><//>
        <${Field} label="Kind">
          <select name="kind"><option value="">Durable</option><option value="QUEUE_KIND_TEMPORARY">Temporary, in memory</option></select>
        <//>
      </div>
      <div class="fields">
        ${number('Most ready messages', 'maxLength', 0)}
        <${Field} label="When it is full">
          <select name="rejectWhenFull"><option value="">Drop the oldest</option><option value="true">Refuse new ones</option></select>
        <//>
      </div>
      <div class="fields">${number('Messages expire after (ms)', 'ttlMs', 0)}${number('Highest priority', 'maxPriority', 0, 'None')}</div>
      <div class="fields">${number('Most deliveries', 'deliveryLimit', 1)}${number('First retry after (ms)', 'retryMs', 0, 'At once')}</div>
      <${Field} label="Dead-letter queue"><input name="deadLetterQueue" dir="auto" placeholder="None" /><//>
    <//>`;
}
