// Users, ACLs and quotas.
import { call } from '../core/api.js';
import { byteRate, count } from '../core/format.js';
import { usePoll } from '../core/hooks.js';
import { link } from '../core/place.js';
import { html, useState } from '../core/view.js';
import { Badge, Card, Field, Filter, Heading, Icon, matches, Problem } from '../parts/basics.js';
import { Confirmation, Deletion, Dialog, open } from '../parts/dialog.js';
import { Table } from '../parts/table.js';

const EVERY_MS = 15000;
const TABS = { Users, ACLs: Acls, Quotas };

export function Security({ name, query }) {
  const shown = Object.keys(TABS).find((title) => title.toLowerCase() === name) ?? 'Users';
  return html`
    <${Heading} title="Security" />
    <nav class="tabs" aria-label="Security">
      ${Object.keys(TABS).map((title) => html`
        <a href=${link('security', title.toLowerCase())} aria-current=${title === shown && 'page'}>${title}</a>`)}
    </nav>
    <${TABS[shown]} key=${JSON.stringify(query)} query=${query} />`;
}

/** A table that is filtered by `textOf(row)`, with a button that opens the dialog `adding`. */
function List({ noun, rows, error, columns, textOf, filter = '', adding, empty }) {
  const [text, setText] = useState(filter);
  if (error && !rows) return html`<${Problem} error=${error} />`;
  return html`
    <${Problem} error=${error} />
    <${Card}>
      <header>
        <${Filter} label="Filter ${noun}s" text=${filter} onText=${setText} />
        <button class="primary" onClick=${() => open(adding)}><${Icon} name="plus" />Add ${noun}</button>
      </header>
      <${Table} columns=${columns} rows=${rows?.filter((row) => matches(textOf(row), text))} keyOf=${textOf}
          empty=${text ? `No ${noun} matches.` : empty} />
    <//>`;
}

function Users() {
  const { data, error } = usePoll('Security/ListUsers', {}, EVERY_MS);
  return html`
    <${List} noun="user" rows=${data?.users} error=${error} columns=${USERS} textOf=${(user) => user.name}
        adding=${html`<${Password} taken=${data?.users.map((user) => user.name)} />`} empty="No user has a password here yet." />`;
}

const deleteUser = (name) => open(html`
  <${Deletion} noun="user" name=${name} loss="its password, ACLs, roles, groups and quotas" onDelete=${() => call('Security/RemoveUser', { name })} />`);

const USERS = [
  { title: 'User', of: (user) => user.name, show: (name) => html`<b><bdi>${name}</bdi></b>` },
  { title: 'Mechanisms', minor: true, of: (user) => user.mechanisms.join(', ') },
  {
    label: 'Actions',
    show: ({ name }) => html`
      <a class="small" aria-label="ACLs of ${name}" href="${link('security', 'acls')}?${new URLSearchParams({ principal: `User:${name}` })}">ACLs</a>
      <button class="small" aria-label="Change the password of ${name}" onClick=${() => open(html`<${Password} user=${name} />`)}>Password</button>
      <button class="small danger" aria-label="Delete ${name}" onClick=${() => deleteUser(name)}>Delete</button>`,
  },
];

/** Changes the password of `user`; without one it adds a user whose name is not `taken`. */
function Password({ user, taken = [] }) {
  async function save({ user: name = user, password, repeated }) {
    if (password !== repeated) throw new Error('The two passwords differ.');
    if (taken.includes(name)) throw new Error(`The user ${name} exists. Change its password in the list.`);
    const { existed } = await call('Security/SetUser', { name, password });
    return existed ? `${name} has a new password.` : `The user ${name} is added.`;
  }
  return html`
    <${Dialog} title=${user ? `Password of ${user}` : 'Add user'} action="Save" onSubmit=${save}>
      ${!user && html`<${Field} label="Name"><input name="user" dir="auto" required /><//>`}
      <${Field} label="Password"><input name="password" type="password" autocomplete="new-password" required /><//>
      <${Field} label="Password again"><input name="repeated" type="password" autocomplete="new-password" required /><//>
    <//>`;
}

const OPERATIONS = {
  topic: ['read', 'write', 'describe', 'create', 'delete', 'alter', 'describe_configs', 'alter_configs', 'all'],
  group: ['read', 'describe', 'delete', 'describe_configs', 'alter_configs', 'all'],
  transactional_id: ['write', 'describe', 'all'],
  subject: ['read', 'write', 'describe', 'delete', 'describe_configs', 'alter_configs', 'all'],
  cluster: ['describe', 'create', 'alter', 'describe_configs', 'alter_configs', 'cluster_action', 'idempotent_write', 'all'],
};

const words = (name) => name.replaceAll('_', ' ');
const resourceOf = ({ resourceType, name, prefixed }) =>
  (resourceType === 'cluster' ? 'cluster' : `${words(resourceType)} ${name}${prefixed ? '…' : ''}`);
const ruleText = (rule) =>
  `${rule.deny ? 'deny' : 'allow'} ${rule.principal} to ${words(rule.operation)} ${resourceOf(rule)}${rule.host === '*' ? '' : ` from ${rule.host}`}`;

function Acls({ query: { principal } }) {
  const { data, error } = usePoll('Security/ListAcls', {}, EVERY_MS);
  return html`
    <${List} noun="ACL" rows=${data?.rules} error=${error} columns=${ACLS} textOf=${ruleText} filter=${principal}
        adding=${html`<${NewAcl} principal=${principal} />`} empty="There are no ACLs yet." />`;
}

const deleteAcl = (rule) => open(html`
  <${Confirmation} title="Delete ACL" action="Delete" done="The ACL is deleted." onConfirm=${() => call('Security/RemoveAcls', { rules: [rule] })}>
    This deletes the rule <b>${ruleText(rule)}</b>.
  <//>`);

const ACLS = [
  { title: 'Principal', of: (rule) => rule.principal, show: (principal) => html`<b class="name">${principal}</b>` },
  {
    title: 'Operation',
    of: (rule) => `${rule.deny ? 'deny' : 'allow'} ${words(rule.operation)}`,
    show: (text, rule) => html`<${Badge} tone=${rule.deny ? 'bad' : 'good'}>${text}<//>`,
  },
  {
    title: 'Resource',
    of: resourceOf,
    show: (_, { resourceType, name, prefixed }) => (resourceType === 'cluster' ? 'cluster' : html`
      ${words(resourceType)}${prefixed ? 's beginning with' : ''} <bdi class="mono name">${name}</bdi>`),
  },
  { title: 'Host', minor: true, of: (rule) => rule.host, show: (host) => (host === '*' ? 'any' : host) },
  {
    label: 'Actions',
    show: (rule) => html`<button class="small danger" aria-label="Delete: ${ruleText(rule)}" onClick=${() => deleteAcl(rule)}>Delete</button>`,
  },
];

function NewAcl({ principal }) {
  const [type, setType] = useState('topic');
  async function add(form) {
    const rules = OPERATIONS[form.type].filter((operation) => form[`operation.${operation}`]).map((operation) => ({
      principal: form.principal.includes(':') ? form.principal : `User:${form.principal}`,
      host: form.host,
      deny: form.permission === 'deny',
      operation,
      resourceType: form.type,
      name: form.resource,
      prefixed: form.pattern === 'prefixed',
    }));
    if (!rules.length) throw new Error('Choose at least one operation.');
    await call('Security/AddAcls', { rules });
    return rules.length === 1 ? 'The ACL is added.' : `${rules.length} ACLs are added.`;
  }
  return html`
    <${Dialog} title="Add ACL" action="Add" onSubmit=${add} onValues=${(form) => setType(form.type)}>
      <div class="fields">
        <${Field} label="Principal" hint="User:* is everybody"><input name="principal" placeholder="User:alice" defaultValue=${principal} required /><//>
        <${Field} label="Permission"><select name="permission"><option value="allow">Allow</option><option value="deny">Deny</option></select><//>
      </div>
      <div class="fields">
        <${Field} label="Resource">
          <select name="type">${Object.keys(OPERATIONS).map((one) => html`<option value=${one}>${words(one)}</option>`)}</select>
        <//>
        ${type !== 'cluster' && html`
          <${Field} label="Name" hint="* is all"><input name="resource" dir="auto" required /><//>
          <${Field} label="Match">
            <select name="pattern"><option value="literal">Whole name</option><option value="prefixed">Prefix</option></select>
          <//>`}
      </div>
      <div class="fields" role="group" aria-label="Operations" key=${type}>
        ${OPERATIONS[type].map((operation) => html`
          <label class="row"><input type="checkbox" name="operation.${operation}" />${words(operation)}</label>`)}
      </div>
      <${Field} label="Host" hint="the client's address"><input name="host" placeholder="Any" /><//>
    <//>`;
}

/** By the key of a limit: its title, its unit, and how a value is shown. */
const LIMITS = {
  producer_byte_rate: ['Produce', 'bytes a second', byteRate],
  consumer_byte_rate: ['Consume', 'bytes a second', byteRate],
  request_percentage: ['Request time', '% of a thread', (share) => `${share} %`],
  controller_mutation_rate: ['Partition changes', 'a second', (changes) => `${changes}/s`],
  connection_creation_rate: ['New connections', 'a second', (connections) => `${count(connections)}/s`],
};
const HOLDERS = { user: 'user', clientId: 'client id', ip: 'address' };

const holderText = ({ holder }) =>
  Object.keys(HOLDERS).filter((kind) => kind in holder).map((kind) => `${HOLDERS[kind]} ${holder[kind]}`).join(', ');

function Quotas() {
  const { data, error } = usePoll('Security/ListQuotas', {}, EVERY_MS);
  return html`
    <${List} noun="quota" rows=${data?.quotas} error=${error} columns=${QUOTAS} textOf=${holderText} adding=${html`<${Quota} />`}
        empty="There are no quotas: no client is throttled." />`;
}

const deleteQuota = (quota) => open(html`
  <${Confirmation} title="Delete quota" action="Delete" done="The quota is deleted."
      onConfirm=${() => call('Security/AlterQuota', { holder: quota.holder, remove: Object.keys(quota.limits) })}>
    This removes all limits of <b>${holderText(quota)}</b>.
  <//>`);

const QUOTAS = [
  { title: 'Applies to', of: holderText, show: (text) => html`<b class="name">${text}</b>` },
  {
    title: 'Limits on each node',
    of: (quota) => Object.keys(quota.limits).length,
    show: (_, { limits }) => html`
      <div class="row">
        ${Object.entries(LIMITS).filter(([key]) => key in limits).map(([key, [title, , format]]) => html`
          <${Badge}>${title} <b>${format(limits[key])}</b><//>`)}
      </div>`,
  },
  {
    label: 'Actions',
    show: (quota) => html`
      <button class="small" aria-label="Edit: ${holderText(quota)}" onClick=${() => open(html`<${Quota} quota=${quota} />`)}>Edit</button>
      <button class="small danger" aria-label="Delete: ${holderText(quota)}" onClick=${() => deleteQuota(quota)}>Delete</button>`,
  },
];

/** Edits `quota`, or adds one. An address has only a limit on connections, and users and client ids have the others. */
function Quota({ quota }) {
  const [isAddress, setAddress] = useState(quota?.holder.ip !== undefined);
  const keys = Object.keys(LIMITS).filter((key) => (key === 'connection_creation_rate') === isAddress);
  async function save(form) {
    const holder = quota?.holder ?? Object.fromEntries(Object.keys(HOLDERS).filter((kind) => form[kind]).map((kind) => [kind, form[kind]]));
    const set = Object.fromEntries(keys.filter((key) => form[key]).map((key) => [key, +form[key]]));
    const remove = Object.keys(quota?.limits ?? {}).filter((key) => !(key in set));
    if (!Object.keys(holder).length) throw new Error('Name a user, a client id, or both.');
    if (!Object.keys(set).length && !quota) throw new Error('Set at least one limit.');
    await call('Security/AlterQuota', { holder, set, remove });
    return `The quota of ${holderText({ holder })} is saved.`;
  }
  const holder = (kind, label) => html`<${Field} key=${kind} label=${label}><input name=${kind} dir="auto" required=${isAddress} /><//>`;
  return html`
    <${Dialog} title=${quota ? `Quota of ${holderText(quota)}` : 'Add quota'} action="Save" onSubmit=${save}
        onValues=${(form) => !quota && setAddress(form.kind === 'address')}>
      ${!quota && html`
        <div class="fields">
          <${Field} label="Applies to">
            <select name="kind"><option value="client">User or client id</option><option value="address">Address</option></select>
          <//>
          ${isAddress ? [holder('ip', 'Address')] : [holder('user', 'User'), holder('clientId', 'Client id')]}
        </div>
        <p class="quiet">${'The name <default> stands for each one that has no quota of its own.'}</p>`}
      <div class="fields wide">
        ${keys.map((key) => html`
          <${Field} key=${key} label=${LIMITS[key][0]} hint=${LIMITS[key][1]}>
            <input name=${key} type="number" min="0" step="any" placeholder="No limit" defaultValue=${quota?.limits[key]} />
          <//>`)}
      </div>
    <//>`;
}
