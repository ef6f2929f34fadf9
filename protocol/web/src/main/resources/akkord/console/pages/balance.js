// The balancer: the load of each node, the planned moves, and draining.
import { call } from '../core/api.js';
import { byteRate, bytes, count, duration, plural } from '../core/format.js';
import { usePoll } from '../core/hooks.js';
import { link } from '../core/place.js';
import { html } from '../core/view.js';
import { Badge, Card, Field, Figures, Heading, Problem } from '../parts/basics.js';
import { Confirmation, Dialog, open } from '../parts/dialog.js';
import { Table } from '../parts/table.js';

const STATE_TONES = { up: 'good', draining: 'accent', drained: '', away: 'warn' };

const ACTIONS = {
  Pause: ['Pause the balancer', 'No move begins, and copies under way stand still, until you resume.', 'The balancer is paused.'],
  Resume: ['Resume the balancer', 'Moves begin again, and copies under way continue.', 'The balancer runs again.'],
  Start: ['Balance now', 'The planned moves begin now, without the usual delay.', 'The balancer has started.'],
};

function ask(method) {
  const [title, effect, done] = ACTIONS[method];
  open(html`
    <${Confirmation} title=${title} action=${method} harmless done=${done} onConfirm=${() => call(`Balance/${method}`)}>${effect}<//>`);
}

const moveCount = (plan) => plan && `${plan.complete ? '' : 'over '}${count(plan.moveCount)}`;

function Status({ plan }) {
  if (plan.paused) return html`<${Badge} tone="warn">Paused<//>`;
  if (plan.moves.some((move) => move.underWay)) return html`<${Badge} tone="accent">Moving<//>`;
  if (plan.moveCount) return html`<${Badge}>Moves planned<//><span>${plan.waitsFor}</span>`;
  return plan.obstacles.length ? html`<${Badge} tone="warn">Blocked<//>` : html`<${Badge} tone="good">Balanced<//>`;
}

export function Balance() {
  const { data: plan, error } = usePoll('Balance/Describe');
  if (!plan) return html`<${Heading} title="Balance" /><${Problem} error=${error} />`;
  const unlisted = plan.moveCount - plan.moves.length;
  return html`
    <${Heading} title="Balance" note=${html`<${Status} plan=${plan} />`}>
      ${plan.pinnedPartitions > 0 && html`<button onClick=${() => open(html`<${Unpin} />`)}>Unpin topic</button>`}
      ${plan.paused
        ? html`<button class="primary" onClick=${() => ask('Resume')}>Resume</button>`
        : html`
          <button onClick=${() => ask('Pause')}>Pause</button>
          <button class="primary" onClick=${() => ask('Start')}>Balance now</button>`}
    <//>
    <${Problem} error=${error} />
    ${plan.obstacles.map((obstacle) => html`<p class="notice warn">${obstacle}</p>`)}
    <${Figures} items=${[
      ['Moves', moveCount(plan), 'planned or under way'],
      ['To copy', bytes(plan.bytes)],
      ['Takes at least', duration(plan.durationMillis)],
      ['Pinned partitions', count(plan.pinnedPartitions), 'placed by an operator'],
    ]} />
    <${Card} title="Nodes" aside=${html`<small>now → after the moves</small>`}><${Table} columns=${NODES} rows=${plan.nodes} /><//>
    <${Card} title="Moves" aside=${unlisted > 0 && html`<small>${count(unlisted)} more not listed</small>`}>
      <${Table} columns=${MOVES} rows=${plan.moves} empty=${unlisted > 0 ? 'You may not see the topics that move.' : 'Nothing needs to move.'} />
    <//>`;
}

const load = (title, name, format, minor) => ({
  title,
  number: true,
  minor,
  of: (node) => node.now?.[name],
  show: (now, { planned }) => (planned && format(planned[name]) !== format(now) ? html`${format(now)} → <b>${format(planned[name])}</b>` : format(now)),
});

const NODES = [
  {
    title: 'Node',
    of: (node) => node.id,
    show: (id, node) => html`
      <div class="row">
        <a class="title" href=${link('cluster', id)}>Node ${id}</a>
        <${Badge} tone=${STATE_TONES[node.state] ?? 'bad'}>${node.state}<//>
        <small>${node.rack}</small>
      </div>`,
  },
  load('Leaders', 'leaders', count),
  load('Replicas', 'replicas', count),
  load('Stored', 'bytes', bytes, true),
  load('Traffic', 'bytesPerSecond', byteRate, true),
  {
    label: 'Actions',
    show: ({ id, state }) => (state.startsWith('drain')
      ? html`<button class="small" aria-label="Undrain node ${id}" onClick=${() => undrain(id)}>Undrain</button>`
      : html`<button class="small" aria-label="Drain node ${id}" onClick=${() => open(html`<${Drain} id=${id} />`)}>Drain</button>`),
  },
];

const MOVES = [
  {
    title: 'Partition',
    of: (move) => `${move.topic}-${move.partition}`,
    show: (place, move) => html`
      <div class="row">
        <a class="title" href=${link('topics', move.topic, 'partitions')}>${place}</a>
        ${move.underWay && html`<${Badge} tone="accent">under way<//>`}
      </div>`,
  },
  { title: 'Replicas', of: (move) => `${move.replicas.join(', ')} → ${move.target.join(', ')}` },
  { title: 'To copy', number: true, of: (move) => move.bytes, show: bytes },
  { title: 'Reason', minor: true, of: (move) => move.reason },
];

function Drain({ id }) {
  const { data: plan } = usePoll('Balance/Describe', { drained: [id] });
  return html`
    <${Confirmation} title="Drain node ${id}" action="Drain" done="Node ${id} is being drained." onConfirm=${() => call('Balance/Drain', { id })}>
      This moves all replicas off node ${id}, and gives it no new ones.
      ${plan && ` The plan then has ${moveCount(plan)} ${plan.moveCount === 1 ? 'move' : 'moves'}, with ${bytes(plan.bytes)} to copy.`}
      ${plan?.obstacles.length > 0 && ` It reports ${plural(plan.obstacles.length, 'obstacle')}: ${plan.obstacles[0]}`}
    <//>`;
}

const undrain = (id) => open(html`
  <${Confirmation} title="Undrain node ${id}" action="Undrain" harmless done="Node ${id} takes replicas again."
      onConfirm=${() => call('Balance/Undrain', { id })}>
    The balancer may move replicas to node ${id} again.
  <//>`);

function Unpin() {
  const unpin = ({ topic }) => call('Balance/Unpin', { topic }).then(() => `The balancer may move the partitions of ${topic}.`);
  return html`
    <${Dialog} title="Unpin topic" action="Unpin" onSubmit=${unpin}>
      <p>The balancer leaves replicas where an operator has placed them. This lets it move those of one topic.</p>
      <${Field} label="Topic"><input name="topic" required /><//>
    <//>`;
}
