import { count, duration, index, most, plural, sum } from '../core/format.js';
import { usePoll } from '../core/hooks.js';
import { link } from '../core/place.js';
import { html, useState } from '../core/view.js';
import { Badge, Card, Filter, Heading, matches, Problem, Silent } from '../parts/basics.js';
import { Table } from '../parts/table.js';

const LATE_MS = 60000;

export const lagTone = ({ lag, lagMs, unknown }) => (lagMs >= LATE_MS ? 'warn' : lag > 0 || unknown ? '' : 'good');
export const lagText = ({ lag, unknown }) => `${unknown && lag !== undefined ? 'at least ' : ''}${count(lag)}`;

export const State = ({ state }) =>
  html`<${Badge} tone=${{ Stable: 'good', Empty: '' }[state] ?? 'warn'}>${state.replace(/\B([A-Z])/g, ' $1')}<//>`;

/** A GroupLag's topics as one. The lag is not known if the user may see none of them, and a lower bound if only some. */
export function totalLag({ topics, topicsHidden } = {}) {
  if (topicsHidden && !topics.length) return {};
  const unknown = topicsHidden || sum(topics, (one) => one.unknown);
  return { lag: sum(topics, (one) => one.lag), lagMs: most(topics, (one) => one.lagMs), unknown };
}

/** From an answer of MeasureGroups: for each topic its groups, those first that lag most. */
export function readersByTopic(answer) {
  const readers = new Map();
  for (const { group, members, topics } of answer?.groups ?? []) {
    for (const lag of topics) {
      if (!readers.has(lag.topic)) readers.set(lag.topic, []);
      readers.get(lag.topic).push({ ...group, members, ...lag });
    }
  }
  readers.forEach((groups) => groups.sort((a, b) => b.lag - a.lag));
  return readers;
}

export const GROUP_COLUMNS = [
  { title: 'Group', of: (group) => group.name, show: (name) => html`<a class="title" href=${link('groups', name)}><bdi>${name}</bdi></a>` },
  { title: 'State', of: (group) => group.state, show: (state) => html`<${State} state=${state} />` },
  { title: 'Type', minor: true, of: (group) => group.type },
  { title: 'Members', number: true, minor: true, of: (group) => group.members, show: count },
  { title: 'Lag', number: true, of: (group) => group.lag, show: (_, group) => lagText(group) },
  { title: 'Behind by', number: true, of: (group) => group.lagMs, show: duration },
];

const TOPICS = {
  title: 'Topics',
  minor: true,
  of: (group) => group.topics?.[0]?.topic,
  show: (first, { topics }) => first && html`
    <a href=${link('topics', first)}>${first}</a>${topics.length > 1 && ` and ${topics.length - 1} more`}`,
};

export function Groups() {
  const [text, setText] = useState('');
  const { data, error } = usePoll('Groups/List');
  const measured = usePoll('Monitor/MeasureGroups');
  const lags = index(measured.data?.groups, (lag) => lag.group.name);
  const rows = data?.groups
    .filter((group) => matches(group.name, text))
    .map((group) => ({ ...lags.get(group.name), ...totalLag(lags.get(group.name)), ...group }));
  return html`
    <${Heading} title="Groups" note=${data && plural(data.groups.length, 'group')} />
    <${Problem} error=${error ?? measured.error} />
    <${Silent} answer=${measured.data} />
    <${Card}>
      <header><${Filter} label="Filter groups" onText=${setText} /></header>
      <${Table} columns=${[...GROUP_COLUMNS, TOPICS]} rows=${rows}
          empty=${text ? 'No group has that in its name.' : 'No groups yet. One appears when a consumer joins it.'} />
    <//>`;
}
