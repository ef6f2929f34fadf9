"""Calls every served endpoint of the management API, also with bad input, and writes the responses as JSON.

Usage: calls.py MANAGEMENT_PORT AMQP_PORT FILE. The broker is new, and has the administrator guest.
"""
import base64
import hashlib
import http.client
import json
import sys
import time
import urllib.parse

import pika

port, amqp_port = int(sys.argv[1]), int(sys.argv[2])
responses = {}
DURABLE = {'durable': True}
QUORUM = {'x-queue-type': 'quorum'}
ALL = {'configure': '.*', 'write': '.*', 'read': '.*'}


def send(line, body=None, user='guest'):
    method, path = line.split(' ')
    headers = {'content-type': 'application/json'}
    if user:
        headers['authorization'] = 'Basic ' + base64.b64encode(f'{user}:guest'.encode()).decode()
    connection = http.client.HTTPConnection('127.0.0.1', port, timeout=90)
    connection.request(method, '/api/' + path, json.dumps(body) if isinstance(body, (dict, list)) else body, headers)
    response = connection.getresponse()
    text = response.read().decode()
    connection.close()
    return {'status': response.status, 'location': response.getheader('location'), 'body': json.loads(text) if text[:1] in ('{', '[') else text}


def call(line, body=None, user='guest', until=None, label=None):
    """Records a response. RabbitMQ's statistics lag, so `until` repeats the call until they show a state."""
    deadline = time.time() + 90
    response = send(line, body, user)
    while until and not (response['body'] and until(response['body'])) and time.time() < deadline:
        time.sleep(0.2)
        response = send(line, body, user)
    record(f'{label or line} {user} {json.dumps(body)[:150] if body else ""}', response)
    return response['body']


def record(label, response):
    responses[f'{len(responses)} {label}'] = response


def hashed(algorithm):
    return base64.b64encode(b'salt' + hashlib.new(algorithm, b'saltguest').digest()).decode()


def policy(pattern, definition, priority=0, apply_to='queues'):
    return {'pattern': pattern, 'definition': definition, 'priority': priority, 'apply-to': apply_to}


def message(key, payload='m', **properties):
    return {'routing_key': key, 'payload': payload, 'payload_encoding': 'string', 'properties': properties}


def get(mode='ack_requeue_false', count=10, **more):
    return {'count': count, 'ackmode': mode, 'encoding': 'auto', **more}


def connect(user):
    login = pika.PlainCredentials(user, 'guest')
    return pika.BlockingConnection(pika.ConnectionParameters('127.0.0.1', amqp_port, 'shop', login, client_properties={'connection_name': 'till'}))


def users_and_hosts():
    call('PUT users/guest', {'password_hash': hashed('sha256'), 'tags': 'administrator'})
    send('PUT permissions/%2F/guest', ALL)
    for _ in range(2):
        call('PUT vhosts/shop', {'description': 'the shop', 'tags': 'prod,eu'})
        call('PUT users/app', {'password_hash': hashed('sha256'), 'tags': 'management'})
        call('PUT permissions/shop/app', {'configure': '^app\\.|^amq\\.gen', 'write': '^(app\\..*|amq\\.default)$', 'read': '^(?!orders)'})
    call('PUT users/maker', {'password_hash': hashed('sha512'), 'hashing_algorithm': 'rabbit_password_hashing_sha512', 'tags': ['policymaker']})
    call('PUT users/watcher', {'password_hash': hashed('md5'), 'hashing_algorithm': 'rabbit_password_hashing_md5', 'tags': 'monitoring, own'})
    call('PUT permissions/shop/maker', {'configure': '', 'write': '', 'read': ''})
    call('PUT users/plain', {'password': 'guest', 'tags': 'management'})
    for user in ['guest', 'app', 'maker', 'watcher', 'plain', 'unknown', '']:
        call('GET whoami', user=user)
    call('PUT users/plain', {'password': 'other', 'tags': 'management'})
    call('GET whoami', user='plain')
    call('GET users/without-permissions?columns=name')
    call('PUT users/bad', {'password': 'x'})
    call('PUT users/bad', {'password_hash': '!', 'tags': ''})
    call('PUT permissions/shop/app', {**ALL, 'read': '('})
    call('PUT permissions/shop/app', {'read': '.*'})
    call('PUT permissions/shop/missing', ALL)
    call('PUT permissions/missing/app', ALL)
    call('DELETE users/plain')


def topology():
    for _ in range(2):
        call('PUT exchanges/shop/events', {'type': 'topic', **DURABLE})
        call('PUT queues/shop/orders', {**DURABLE, 'arguments': {'x-max-length': 100, 'x-queue-mode': 'lazy'}})
    call('PUT exchanges/shop/dlx', {'type': 'fanout'})
    call('PUT queues/shop/failed', DURABLE)
    call('PUT queues/shop/a%20b%2F%C3%BC+', {'durable': 'false'})
    call('PUT queues/shop/billing', {**DURABLE, 'arguments': QUORUM})
    call('POST bindings/shop/e/events/q/orders', {'routing_key': 'order.#'})
    call('POST bindings/shop/e/dlx/q/failed', {})
    call('POST bindings/shop/e/events/e/dlx', {'routing_key': 'a b/~_-*'})
    location = send('POST bindings/shop/e/amq.match/q/failed', {'arguments': {'x-match': 'all', 'a': 1}})['location']
    call(f'GET bindings/shop/e/amq.match/q/{location}?columns=arguments', label='GET bindings/with-arguments')
    call(f'DELETE bindings/shop/e/amq.match/q/{location}', label='DELETE bindings/with-arguments')
    for body in ['{', [], {'durable': 'perhaps'}, {'arguments': {'x-max-length': -1}}, {'arguments': {'x-message-ttl': 'soon'}}]:
        call('PUT queues/shop/bad', body)
    for body in [{}, {'type': 'bad'}]:
        call('PUT exchanges/shop/bad', body)
    call('PUT queues/shop/orders', DURABLE)
    call('PUT queues/shop/amq.mine', DURABLE)
    call('PUT queues/missing/q', DURABLE)
    call('PUT exchanges/shop/events', {'type': 'direct'})
    call('PUT exchanges/shop/amq.mine', {'type': 'direct'})
    call('POST bindings/shop/e/events/q/missing', {})
    call('POST bindings/shop/e/missing/q/orders', {})
    call('DELETE exchanges/shop/events?if-unused=true')
    call('DELETE exchanges/shop/amq.direct')


def policies():
    for _ in range(2):
        call('PUT policies/shop/dead', policy('^(?!failed)', {'dead-letter-exchange': 'dlx', 'max-length': 50}))
    call('PUT policies/shop/unrouted', policy('^events$', {'alternate-exchange': 'dlx'}, 0, 'exchanges'))
    call('PUT operator-policies/shop/cap', policy('orders', {'max-length': 70, 'message-ttl': 3600000}))
    call('GET queues/shop/billing?columns=delivery_limit', until=lambda queue: queue)
    # NServiceBus sets this policy when it starts.
    call('PUT policies/shop/nsb', policy('billing', {'delivery-limit': -1}, 100, 'quorum_queues'), 'maker')
    for body in [{}, {'pattern': '.'}, policy('(', {'max-length': 1}), policy('.', {}), policy('.', {'unknown': 1}), policy('.', {'max-length': '1'}),
                 policy('.', {'expires': 0}), policy('.', {'max-length': 1.5}), policy('.', {'overflow': 'bad'}), policy('.', {'max-length': 1}, 'high'),
                 policy('.', {'max-length': 1}, 0, 'bad'), policy('.', {'dead-letter-exchange': 1})]:
        call('PUT policies/shop/dead', body)
    call('PUT policies/missing/p', policy('.', {'max-length': 1}))


def precedence():
    """Shows by their messages which option counts in queues that have an argument, a policy and an operator policy."""
    call('PUT vhosts/rules')
    call('PUT queues/rules/first', DURABLE)
    call('PUT queues/rules/second', DURABLE)
    letters = {'dead-letter-exchange': '', 'dead-letter-routing-key': 'second', 'max-length': 3}
    cases = [
        ('argument', {'x-max-length': 1}, {'max-length': 2}, {'max-length': 3}),
        ('policy', {'x-max-length': 3}, {'max-length': 2}, None),
        ('operator', {'x-max-length': 3}, {'max-length': 2}, {'max-length': 1}),
        ('bytes', {}, {'max-length-bytes': 2}, None),
        ('lifetime', {}, {'message-ttl': 0}, None),
        ('overflow', {'x-overflow': 'drop-head'}, {'max-length': 2, 'overflow': 'reject-publish'}, None),
        ('quorum', {**QUORUM, 'x-overflow': 'reject-publish'}, {'max-length': 2, 'overflow': 'drop-head'}, None),
        ('letters', {'x-dead-letter-exchange': '', 'x-dead-letter-routing-key': 'first'}, letters, None)]
    for name, arguments, definition, cap in cases:
        send(f'PUT queues/rules/{name}', {**DURABLE, 'arguments': arguments})
        for payload in '123':
            send('POST exchanges/rules/amq.default/publish', message(name, payload))
        send(f'PUT policies/rules/{name}', policy(f'^{name}$', definition))
        if cap:
            send(f'PUT operator-policies/rules/{name}', policy(f'^{name}$', cap))
    # RabbitMQ collects its statistics every 5 s, so all queues share one wait.
    for name, _, _, cap in cases:
        call(f'GET queues/rules/{name}?columns=policy,operator_policy,effective_policy_definition',
             until=lambda queue: queue.get('policy') and (queue.get('operator_policy') or not cap))
        call('POST exchanges/rules/amq.default/publish', message(name, '4'))
        if name == 'bytes':
            call('GET queues/rules/bytes?columns=messages', until=lambda queue: queue.get('messages') == 2)
        call(f'POST queues/rules/{name}/get?columns=payload', get())
    call('POST queues/rules/first/get?columns=payload', get(), until=lambda messages: messages)
    send('PUT policies/rules/full', policy('^second$', {'max-length': 0, 'overflow': 'reject-publish'}))
    call('POST exchanges/rules/amq.default/publish', message('second'))
    keys = {'delivery-limit': 3, 'dead-letter-strategy': 'at-most-once', 'queue-mode': 'lazy', 'queue-version': 2, 'queue-leader-locator': 'balanced',
            'target-group-size': 1, 'max-in-memory-length': 1, 'max-age': '1D', 'consumer-timeout': 600000, 'overflow': 'drop-head', 'expires': 9000000,
            'alternate-exchange': 'x', 'dead-letter-exchange': 'x'}
    send('PUT policies/rules/fallback', policy('^key-', {'max-length': 9}, -1))
    for key, value in keys.items():
        call(f'PUT operator-policies/rules/key-{key}', policy('^$', {key: value}))
        call(f'PUT policies/rules/key-{key}', policy(f'^key-{key}', {key: value}))
        send(f'PUT queues/rules/key-{key}-classic', DURABLE)
        send(f'PUT queues/rules/key-{key}-quorum', {**DURABLE, 'arguments': QUORUM})
    call('GET queues/rules?page=1&name=key-&columns=name,policy', until=lambda page: all('policy' in queue for queue in page['items']))
    call('DELETE vhosts/rules')


def messages():
    properties = {'delivery_mode': 2, 'priority': 3, 'message_id': 'id', 'timestamp': 1700000000, 'expiration': '9000000', 'content_type': 'text/plain',
                  'user_id': 'guest', 'headers': {'text': 'a', 'number': 1, 'flag': True, 'list': [1, 'b'], 'table': {'c': 1.5}}}
    publish = 'POST exchanges/shop/events/publish'
    call(publish, message('order.new', 'größe', **properties))
    call(publish, {**message('order.binary', '/wA='), 'payload_encoding': 'base64'})
    call('POST queues/shop/orders/get', get())
    call(publish, message('order.long', 'a long text'))
    call('POST queues/shop/orders/get', get('ack_requeue_true', truncate=3))
    call('POST queues/shop/orders/get', get('reject_requeue_false', encoding='base64'))
    call('POST queues/shop/failed/get', get(), until=lambda found: found)
    call(publish, message('to the alternate exchange'))
    call('POST exchanges/shop/amq.direct/publish', message('nowhere'))
    call('DELETE queues/shop/failed?if-empty=true')
    call('DELETE queues/shop/failed/contents')
    call('POST queues/shop/failed/get', get())
    for body in [{}, {**message('k'), 'payload_encoding': 'bad'}, {**message('k', '!'), 'payload_encoding': 'base64'}, message('k', 1), message('k', user_id='app')]:
        call(publish, body)
    call('POST exchanges/shop/missing/publish', message('k'))
    call('POST queues/shop/missing/get', get())
    call('POST queues/shop/orders/get', {})
    call('POST queues/shop/orders/get', get(encoding='bad'))


def rights():
    for user in ['app', 'maker', 'watcher']:
        for path in ['vhosts', 'users', 'permissions', 'definitions', 'queues', 'queues/%2F', 'policies', 'policies/shop', 'operator-policies', 'connections']:
            call(f'GET {path}?columns=name', user=user)
        call('GET nodes?columns=running', user=user)
        call('PUT vhosts/mine', user=user)
        call('PUT users/mine', {'password': 'x', 'tags': 'administrator'}, user)
        call('PUT permissions/shop/app', ALL, user)
        call('PUT policies/%2F/mine', policy('.', {'max-length': 1}), user)
        call('PUT operator-policies/shop/mine', policy('^$', {'max-length': 1}), user)
        call('PUT queues/shop/mine', DURABLE, user)
        call('PUT queues/shop/app.mine', DURABLE, user) if user == 'app' else call('DELETE queues/shop/app.mine', user=user)
        call('POST exchanges/shop/events/publish', message('k'), user)
        call('POST queues/shop/orders/get', get(), user)
        call('DELETE queues/shop/orders/contents', user=user)
    send('DELETE operator-policies/shop/mine')
    with connect('app') as connection:
        for name, step in {'declare': lambda channel: channel.queue_declare('other'),
                           'temporary': lambda channel: channel.basic_get(channel.queue_declare('', exclusive=True).method.queue),
                           'default exchange': lambda channel: channel.basic_publish('', 'orders', b'1'),
                           'exchange': lambda channel: channel.basic_publish('events', 'k', b''),
                           'bind': lambda channel: channel.queue_bind('app.mine', 'events', 'k'),
                           'get': lambda channel: channel.basic_get('orders')}.items():
            try:
                channel = connection.channel()
                channel.confirm_delivery()
                step(channel)
                record('AMQP ' + name, {'status': 200})
            except pika.exceptions.ChannelClosedByBroker as refused:
                record('AMQP ' + name, {'status': refused.reply_code})


def state():
    channel = connect('guest').channel()
    channel.confirm_delivery()
    channel.basic_qos(prefetch_count=1)
    channel.basic_publish('', 'orders', b'2')
    channel.basic_consume('orders', lambda *delivery: None, consumer_tag='worker')
    call('GET queues/shop/orders', until=lambda queue: queue.get('messages_unacknowledged') == queue.get('messages_ready') == queue.get('consumers') == 1 and queue['consumer_details']
         and queue.get('message_stats', {}).get('publish') == 5)
    call('GET queues', until=lambda queues: all(queue.get('messages') == (2 if queue['name'] == 'orders' else 0) and 'consumers' in queue for queue in queues))
    call('GET queues/shop/billing', until=lambda queue: queue.get('policy') == 'nsb' and queue.get('delivery_limit') == 'unlimited')
    name = urllib.parse.quote(call('GET connections', until=lambda found: [one.get('channels') for one in found] == [1] and 'recv_oct' in found[0])[0]['name'])
    call('GET channels', until=lambda found: [(one.get('messages_unacknowledged'), one.get('consumer_count')) for one in found] == [(1, 1)])
    node = call('GET nodes', until=lambda nodes: 'mem_used' in nodes[0])[0]['name']
    call('GET overview', until=lambda overview: [overview['queue_totals'].get(count) for count in ['messages', 'messages_ready']] == [2, 1]
         and all(overview['object_totals'][kind] == 1 for kind in ['connections', 'channels', 'consumers']))
    for path in ['connections/NAME', 'connections/NAME/channels', 'channels/NAME%20(1)', 'nodes/NODE', 'health/checks/port-listener/PORT']:
        call('GET ' + path.replace('NAME', name).replace('NODE', node).replace('PORT', str(amqp_port)), label='GET ' + path)
    for path in '''cluster-name vhosts vhosts/shop vhosts/shop/permissions vhosts/shop/connections vhosts/shop/channels consumers consumers/shop
            users users/app users/app/permissions permissions permissions/shop/app topic-permissions parameters vhost-limits vhost-limits/shop user-limits
            queues/shop/ queues/shop/orders/bindings exchanges exchanges/shop/events exchanges/shop/amq.default
            exchanges/shop/events/bindings/source exchanges/shop/dlx/bindings/destination bindings bindings/shop bindings/shop/e/events/q/orders
            bindings/shop/e/events/q/orders/order.%2523 bindings/shop/e/events/e/dlx policies policies/shop/dead operator-policies operator-policies/shop/cap
            definitions definitions/shop feature-flags aliveness-test/%2F healthchecks/node
            queues?page=2&page_size=2&columns=name queues?page=1&page_size=1&sort=messages&sort_reverse=true&columns=name,messages
            queues/shop?page=1&use_regex=true&pagination=false&name=%5Eord.*%24&page_size=100&columns=name,messages,message_stats.publish
            queues/shop?page=1&use_regex=true&name=%5E((%3F!FAIL).)*%24&columns=name
            queues?page=1&name=ORD&columns=name queues?page=1&name=none queues?name=ord&columns=name queues?page=9 queues?page=0 queues?page=x
            queues?page=1&page_size=501 queues/shop/failed?disable_stats=true exchanges?page=1&page_size=2&columns=name
            queues/missing exchanges/missing bindings/missing policies/missing consumers/missing channels/missing nodes/missing unknown'''.split():
        call('GET ' + path)
    for check in '''alarms local-alarms virtual-hosts is-in-service ready-to-serve-clients below-node-connection-limit node-is-quorum-critical port-listener/1
            port-listener/x protocol-listener/amqp091 protocol-listener/mqtt'''.split():
        call('GET health/checks/' + check)
    call('POST overview', {})
    call('DELETE queues/shop/orders?if-unused=true')
    call('DELETE connections/' + name, user='app', label='DELETE connections/NAME')
    call('DELETE connections/' + name, label='DELETE connections/NAME')
    try:
        channel.start_consuming()
    except pika.exceptions.ConnectionClosedByBroker as closed:
        record('AMQP closed', {'status': closed.reply_code})


def definitions():
    send('DELETE queues/shop/a%20b%2F%C3%BC+')
    send('DELETE queues/%2F/aliveness-test')
    whole, of_host = send('GET definitions')['body'], send('GET definitions/shop')['body']
    for path in ['bindings/shop/e/events/q/orders/order.%2523', 'policies/shop/dead', 'operator-policies/shop/cap', 'queues/shop/orders',
                 'exchanges/shop/events', 'permissions/shop/app', 'users/app', 'vhosts/shop']:
        for method in ['DELETE', 'DELETE', 'GET']:
            call(f'{method} {path}')
    call('GET definitions')
    call('POST definitions', '{')
    call('POST definitions', {'queues': [{'name': 'q', 'vhost': 'missing', **DURABLE, 'auto_delete': False, 'arguments': {}}]})
    for _ in range(2):
        record('POST definitions', send('POST definitions', whole))
    call('GET definitions')
    call('GET whoami', user='app')
    described = send('GET vhosts/shop')['body']
    assert (described['description'], sorted(described['tags'])) == ('the shop', ['eu', 'prod']), described
    call('PUT vhosts/copy')
    record('POST definitions/copy', send('POST definitions/copy', of_host))
    call('GET definitions/copy')
    call('DELETE vhosts/copy')


try:
    for part in [users_and_hosts, topology, policies, precedence, messages, rights, state, definitions]:
        part()
finally:
    with open(sys.argv[3], 'w') as file:
        json.dump(responses, file)
