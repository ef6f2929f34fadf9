// Records that readers of committed records do not get yet, and the open transactions that hold them back.
import { count, plural, sum } from '../core/format.js';
import { usePoll } from '../core/hooks.js';
import { link } from '../core/place.js';
import { html } from '../core/view.js';

const TRANSACTIONS_SHOWN = 3;

/** The node's word for a transactional id that the user may not describe. */
export const HIDDEN = '(hidden)';

/** From a TopicUsage: `{partition, waiting}` for each partition whose last stable offset is below its high watermark. */
export const backlogsOf = (usage) => (usage?.partitions ?? [])
  .map((one) => ({ partition: one.partition, waiting: one.highWatermark - one.lastStableOffset }))
  .filter((one) => one.waiting > 0);

/** A notice, while there are `backlogs`. Only then is the node asked for the topic's open transactions. */
export const Waiting = (props) => props.backlogs.length > 0 && html`<${Notice} ...${props} />`;

function Notice({ topic, backlogs, children }) {
  const open = usePoll('Transactions/ListOpen', { topic }).data?.transactions ?? [];
  // They are sorted by offset, and a partition waits for its oldest.
  const oldest = new Map([...open].reverse().map((one) => [one.partition, one]));
  const causes = new Map();
  for (const backlog of backlogs) {
    const transaction = oldest.get(backlog.partition);
    const key = transaction?.producerId;
    if (!causes.has(key)) causes.set(key, { transaction, behind: [] });
    causes.get(key).behind.push(backlog);
  }
  const all = [...causes.values()];
  const rest = all.slice(TRANSACTIONS_SHOWN).flatMap((cause) => cause.behind);
  return html`
    <div class="notice warn waiting" role="note" aria-label="Waiting records">
      <div>
        ${all.slice(0, TRANSACTIONS_SHOWN).map(({ transaction, behind }) => html`
          <p>${sentence(topic, behind)} <${Cause} topic=${topic} transaction=${transaction} />.</p>`)}
        ${rest.length > 0 && html`<p>${sentence(topic, rest)} ${plural(all.length - TRANSACTIONS_SHOWN, 'more transaction')}.</p>`}
      </div>
      ${children}
    </div>`;
}

function sentence(topic, backlogs) {
  const waiting = sum(backlogs, (one) => one.waiting);
  const place = backlogs.length === 1 ? `${topic}-${backlogs[0].partition}` : `${count(backlogs.length)} partitions of ${topic}`;
  return `${plural(waiting, 'record')} in ${place} ${waiting === 1 ? 'waits' : 'wait'} behind`;
}

function Cause({ topic, transaction }) {
  const id = transaction?.transactionalId;
  if (id === undefined || id === HIDDEN) return 'an open transaction';
  return id
    ? html`the open transaction <a href=${link('transactions', id)}><bdi>${id}</bdi></a>`
    : html`a <a href=${link('topics', topic, 'transactions')}>hanging transaction</a> of producer ${transaction.producerId}`;
}
