import { time } from '../core/format.js';
import { useEvents } from '../core/hooks.js';
import { link } from '../core/place.js';
import { html, useState } from '../core/view.js';
import { Badge, Card, Empty, Filter, Heading, matches, Problem } from '../parts/basics.js';

const BAD = /offline|failed|damaged|unclean|unreachable|downed|lost|hangs/;
const GOOD = /joined|online|repaired|back|reachable|finished|created/;
const SUBJECTS = {
  All: /./,
  Trouble: BAD,
  Nodes: /^(node|controller|journal|folder)/,
  Partitions: /^(leader|isr|partition|replica)/,
  Topics: /^topic|partitions-added/,
  Groups: /^(group|share)/,
};

export function Story() {
  const { events, error } = useEvents();
  const [text, setText] = useState('');
  const [subject, setSubject] = useState('All');
  const shown = events.filter((event) => SUBJECTS[subject].test(event.kind) && matches(`${event.kind} ${event.message}`, text));
  return html`
    <${Heading} title="Story" note="What has happened in the cluster, as it happens" />
    <${Problem} error=${error} />
    <${Card}>
      <header>
        <${Filter} label="Filter events" onText=${setText} />
        <div class="row">
          ${Object.keys(SUBJECTS).map((name) => html`
            <button class="small" aria-pressed=${name === subject} onClick=${() => setSubject(name)}>${name}</button>`)}
        </div>
      </header>
      ${shown.length ? html`<${Events} events=${shown} />` : html`<${Empty}>No such events.<//>`}
    <//>`;
}

const MEMBER = /(?<!\S)([^\s@]+@\S{1,60}?#[\w-]+)/;

/** A line of the cluster log, in which members are told as client@host#id. The host is shown only when pointed at. */
export const Sentence = ({ text = '' }) => text.split(MEMBER).map((part, at) => (at % 2
  ? html`<span class="member" title=${part}>${part.split('@')[0]}<small>${part.slice(part.lastIndexOf('#'))}</small></span>`
  : part));

export const Events = ({ events }) => html`
  <ol class="events">
    ${events.map(({ timestampMs, kind, message, node, details }) => html`
      <li>
        <time title="Told by node ${node}">${time(timestampMs)}</time>
        <span><${Badge} tone=${BAD.test(kind) ? 'bad' : GOOD.test(kind) ? 'good' : ''}>${kind.replaceAll('-', ' ')}<//></span>
        <p><${Sentence} text=${message} /> ${subjectOf(details)}</p>
      </li>`)}
  </ol>`;

function subjectOf({ group, topic, partition }) {
  if (group) return html`<a href=${link('groups', group)}>Open group</a>`;
  const name = topic ?? partition?.replace(/-\d+$/, '');
  return name && html`<a href=${link('topics', name, 'partitions')}>Open topic</a>`;
}
