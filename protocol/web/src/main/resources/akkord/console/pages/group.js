import { call } from '../core/api.js';
import { compact, count, duration, index, most, plural, time } from '../core/format.js';
import { refresh, useEvents, useHistory, usePoll } from '../core/hooks.js';
import { go, link } from '../core/place.js';
import { html, useEffect } from '../core/view.js';
import { Badge, Bar, Card, Empty, Figures, Heading, Problem } from '../parts/basics.js';
import { Deletion, open } from '../parts/dialog.js';
import { History } from '../parts/history.js';
import { Keys } from '../parts/keys.js';
import { Table } from '../parts/table.js';
import { Waiting } from '../parts/waiting.js';
import { lagText, State, totalLag } from './groups.js';
import { Reset } from './reset.js';
import { Sentence } from './story.js';

const EVERY_MS = 3000;
const PARTITIONS_SHOWN = 24;
const REBALANCES_SHOWN = 30;

const placeOf = ({ topic, partition }) => `${topic}-${partition}`;
/** As in rebalances: clients of one kind have the same name, and the end of the id tells them apart. */
const nameOf = (member) => member.instanceId || `${member.clientId}#${member.id.slice(-6)}`;

export function Group({ name }) {
  const { data: described, error } = usePoll('Groups/Describe', { name }, EVERY_MS);
  const measured = usePoll('Monitor/MeasureGroups', { group: name }, EVERY_MS).data?.groups[0];
  const topics = measured?.topics;
  const lag = totalLag(measured);
  const history = useHistory(lag.lag === undefined ? undefined : measured, totalLag);
  const story = useEvents();
  const rebalances = story.events.filter(({ kind, details }) => details.group === name && kind.startsWith('group-rebalance'));
  useEffect(() => void (rebalances.length && refresh()), [rebalances[0]]);
  if (!described) return html`<${Heading} title=${name} within="Groups" /><${Problem} error=${error} />`;

  const { group, members, generation, protocol } = described;
  const remove = async () => {
    await call('Groups/Delete', { name, ifRevision: (await call('Groups/Describe', { name })).revision });
    go(link('groups'));
  };
  return html`
    <${Heading} title=${name} within="Groups" note=${html`<${State} state=${group.state} /><span>${group.type.toLowerCase() === 'share' ? 'share group' : `${group.type} protocol`}</span>`}>
      <button class="danger" onClick=${() => open(html`<${Deletion} noun="group" name=${name} loss="its offsets" onDelete=${remove} />`)}>
        Delete
      </button>
      <button class="primary" onClick=${() => open(html`<${Reset} name=${name} />`)}>Reset offsets</button>
    <//>
    <${Problem} error=${error} />
    ${topics?.map(({ topic, positions }) => html`
      <${Waiting} key=${topic} topic=${topic} backlogs=${positions.filter((position) => position.waiting > 0)}>
        <small>Members that read only committed records get them when it ends.</small>
      <//>`)}
    <${Figures} items=${[
      ['Lag', lagText(lag), 'records not read'],
      ['Behind by', duration(lag.lagMs), 'age of the oldest of them'],
      ['Members', count(members.length), protocol && `assigned by ${protocol}`],
      ['Generation', count(generation), rebalances[0] && `since ${time(rebalances[0].timestampMs)}`],
    ]} />
    <div class="columns">
      <div class="stack">
        ${!(measured && lag.lag === undefined) && html`
          <${History} kind="group" name=${name} charts=${[{ title: 'Lag', points: history, lines: { Records: 'lag' }, format: compact }]} />`}
        <${Card} title="Members">
          <${Table} columns=${MEMBERS} rows=${members} keyOf=${(member) => member.id} empty="Nobody reads in this group now." />
        <//>
      </div>
      <${Card} title="Rebalances">
        <${Problem} error=${story.error} />
        ${story.error?.status !== 403 && html`<${Rebalances} events=${rebalances} />`}
      <//>
    </div>
    ${group.type === 'share' && html`<${Keys} owner=${{ group: name }} />`}
    <${Card} title="Offsets"><${Offsets} members=${members} topics=${topics} isHidden=${measured?.topicsHidden} /><//>`;
}

const MEMBERS = [
  { title: 'Member', of: nameOf, show: (name, member) => html`<b title=${member.id}>${name}</b><small>${member.host.replace(/^\//, '')}</small>` },
  {
    title: 'Reads',
    of: (member) => member.partitions.length,
    show: (all, member) => html`
      <div class="row">
        ${member.partitions.slice(0, PARTITIONS_SHOWN).map((one) => html`<${Badge}>${placeOf(one)}<//>`)}
        ${all > PARTITIONS_SHOWN && html`<small>and ${count(all - PARTITIONS_SHOWN)} more</small>`}
      </div>`,
  },
];

/** Also of partitions that are assigned and have no offset yet. */
function Offsets({ members, topics, isHidden }) {
  const rows = index(topics?.flatMap((topic) => topic.positions), placeOf);
  for (const member of members) {
    for (const read of member.partitions) {
      const row = rows.get(placeOf(read)) ?? read;
      rows.set(placeOf(read), { ...row, readers: [...(row.readers ?? []), nameOf(member)] });
    }
  }
  const largest = most([...rows.values()], (row) => row.lag ?? 0);
  const unread = ({ topic, partition, offset = 0 }) => `${link('topics', topic, 'messages')}?partition=${partition}&offset=${Math.max(0, offset)}&order=oldest`;
  const showLag = (lag, { waiting }) => html`
    ${count(lag)}<${Bar} share=${lag / largest} />${waiting > 0 && html`<small>${count(waiting)} behind a transaction</small>`}`;
  const columns = [
    { title: 'Partition', of: placeOf, show: (place, row) => html`<a class="title" title="What it reads next" href=${unread(row)}>${place}</a>` },
    { title: 'Read by', minor: true, of: (row) => row.readers?.join(', ') ?? '–' },
    { title: 'Offset', number: true, of: (row) => row.offset, show: (offset) => (offset < 0 ? 'none' : count(offset)) },
    { title: 'End', number: true, minor: true, of: (row) => row.endOffset, show: count },
    { title: 'Lag', number: true, of: (row) => row.endOffset && row.lag, show: showLag },
    { title: 'Behind by', number: true, of: (row) => row.endOffset && row.lagMs, show: duration },
  ];
  const empty = isHidden ? 'You may not see the topics that this group reads.' : 'This group has no offsets.';
  return html`<${Table} columns=${columns} rows=${topics && [...rows.values()]} empty=${empty} />`;
}

/** The start of a rebalance is shown only until its end, which tells all. */
function Rebalances({ events }) {
  const isOver = (event) => event.kind.endsWith('finished');
  const shown = events.filter((event, at) => at === 0 || isOver(event)).slice(0, REBALANCES_SHOWN);
  if (!shown.length) return html`<${Empty}>None that this node remembers. The next appears here as it happens.<//>`;
  return html`
    <ol class="timeline" tabindex="0">
      ${shown.map((event) => html`
        <li key="${event.kind} ${event.timestampMs} ${event.details.generation}">
          <div class="row">
            ${isOver(event) ? html`<b>Generation ${event.details.generation}</b>` : html`<${Badge} tone="warn">Rebalancing…<//>`}
            <time>${time(event.timestampMs)}</time>
          </div>
          ${event.details.reason?.split('; ').map((reason, at) => html`<p class=${at ? 'quiet' : ''}><${Sentence} text=${reason} /></p>`)}
          ${isOver(event) && html`<${Outcome} details=${event.details} />`}
        </li>`)}
    </ol>`;
}

const Outcome = ({ details }) => html`
  <div class="row">
    <${Badge} tone="accent">took ${duration(details['took-ms'])}<//>
    ${'longest-pause-ms' in details && html`<${Badge}>longest pause ${duration(details['longest-pause-ms'])}<//>`}
    <${Badge}>${plural(details.members, 'member')}<//>
    ${'partitions-moved' in details && html`<${Badge}>${plural(details['partitions-moved'], 'partition')} moved<//>`}
  </div>
  ${details.moves?.split(', ').map((move) => html`<p class="move"><${Sentence} text=${move} /></p>`)}`;
